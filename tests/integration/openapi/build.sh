#!/usr/bin/env bash
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Generates a Go client from each OpenAPI file, and builds the program that generated_clients.py runs. Also checks that a
# Python client would send strings as they are.
set -euo pipefail

out=$(realpath -m "${1:?usage: build.sh DIRECTORY}")
cd "$(dirname "${BASH_SOURCE[0]}")"
for tool in go java; do
    command -v $tool >/dev/null || exec python3 ../harness/skipping.py "the generated clients need $tool, which is not installed"
done
. ../../run/pypi.sh
generator=$(find "$(from_pypi "$out" openapi-generator-cli)" -name 'openapi-generator*.jar' -print -quit)

rm -rf "$out/src"
mkdir -p "$out/src"
cp ./*.go go.mod go.sum "$out/src"
for api in node registry; do
    java -jar "$generator" generate -g go -i "../../../docs/${api}_openapi.yaml" -o "$out/src/$api" \
        -p "withGoMod=false,packageName=$api" --global-property apis,models,supportingFiles,apiTests=false >"$out/$api.log"
done
rm -rf "$out/python"
java -jar "$generator" generate -g python -i ../../../docs/node_openapi.yaml -o "$out/python" \
    --global-property apis,apiTests=false,apiDocs=false >"$out/python.log"
if grep -rn 'open(body' "$out/python"; then
    echo "the generated Python client uploads the file that a string value names; avoid \`format: binary\` in requests" >&2
    exit 1
fi
cd "$out/src"
GOTOOLCHAIN=local GOWORK=off CGO_ENABLED=0 go build -mod=readonly -buildvcs=false -p "${JOBS:-1}" -o "$out/client" .
