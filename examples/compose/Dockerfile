# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# The image of the containers that `peerkit-node compose` describes. In the folder of the repository:
#   docker build --tag peerkit-node --file examples/compose/Dockerfile .
FROM debian:12 AS build
RUN apt-get update && apt-get install --yes --no-install-recommends \
        cmake g++ libasio-dev libc-ares-dev libexpected-dev liblz4-dev \
        libsimdjson-dev libsodium-dev libsqlite3-dev libssl-dev libyaml-dev ninja-build pkg-config
COPY CMakeLists.txt LICENSE /source/
COPY cmake /source/cmake
COPY include /source/include
COPY examples /source/examples
RUN cmake -S /source -B /build -G Ninja -DCMAKE_BUILD_TYPE=Release -DPEERKIT_BUILD_TESTS=OFF \
        -DPEERKIT_BUILD_EXAMPLES=ON && cmake --build /build --target peerkit_node

FROM debian:12-slim
RUN apt-get update && apt-get install --yes --no-install-recommends \
        ca-certificates libc-ares2 liblz4-1 libsimdjson14 libsodium23 libsqlite3-0 libssl3 libyaml-0-2 && \
    rm -rf /var/lib/apt/lists/*
COPY --from=build /build/examples/peerkit-node /usr/local/bin/
USER 10001:10001
ENTRYPOINT ["peerkit-node"]
