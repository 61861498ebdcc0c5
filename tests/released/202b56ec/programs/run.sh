#!/bin/sh
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# run.sh [INCLUDE [LIBRARIES]]: compiles and runs these programs without CMake, using the previous release's script.
here=$(cd "$(dirname "$0")" && pwd)
. "$here/../../d8fd2c26/programs/run.sh" # sourced, so that $0 still names this folder
