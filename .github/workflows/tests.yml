# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# The jobs of tests/run.sh: those of .ci/run for each change, and the others each night or on request.
name: tests

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

defaults:
  run:
    shell: bash

jobs:
  debian:
    strategy:
      fail-fast: false
      matrix:
        job: >-
          ${{ fromJSON((github.event_name == 'push' || github.event_name == 'pull_request')
          && '["quick", "programs", "released", "sanitizers", "threads", "style"]'
          || '["packages", "servers", "consul", "openapi", "fuzz", "sweep", "mutations-1", "mutations-2", "mutations-3", "promises",
          "debian", "newest", "compilers", "asan", "asan-simulations", "asan-programs", "clang-programs", "headers", "without-cmake",
          "porcupine", "model", "benchmarks", "demo", "windows", "arm64", "s390x", "musl", "mixed", "macos", "freebsd"]') }}
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    container:
      image: debian:12
      options: --privileged --init # the tests make namespaces
    steps:
      - run: |
          apt-get update
          apt-get install -y --no-install-recommends git ca-certificates bzip2
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # tests build earlier releases
      - uses: mamba-org/setup-micromamba@v2
      - if: matrix.job == 'servers' || matrix.job == 'consul' || matrix.job == 'openapi' || matrix.job == 'porcupine'
        uses: actions/setup-go@v6
        with:
          go-version: stable
          cache: false
      - if: matrix.job == 'servers'
        uses: actions/setup-node@v5
        with:
          node-version: lts/*
      - name: Randomise addresses no more than the sanitizers of Debian 12 expect
        run: echo 28 >/proc/sys/vm/mmap_rnd_bits
      - run: tests/run.sh ${{ matrix.job }}

  macos:
    runs-on: macos-15
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v5
      - run: brew install ninja asio libsodium simdjson tl-expected doctest lz4 c-ares libyaml
      - run: tests/run.sh native

  # The real compiler takes the place of the job msvc.
  windows:
    runs-on: windows-2025
    timeout-minutes: 60
    steps:
      - run: git config --global core.autocrlf false
      - uses: actions/checkout@v5
      - run: vcpkg install --classic --triplet x64-windows asio libsodium simdjson tl-expected doctest lz4 c-ares sqlite3 libyaml
      - uses: ilammy/msvc-dev-cmd@v1
      - run: CC=cl CXX=cl CMAKE_TOOLCHAIN_FILE="$VCPKG_INSTALLATION_ROOT/scripts/buildsystems/vcpkg.cmake" tests/run.sh native
