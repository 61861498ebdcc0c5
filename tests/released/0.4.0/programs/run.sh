#!/bin/sh
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# run.sh [INCLUDE]: compiles and runs these programs without CMake, using the script of 0.3.0.
here=$(cd "$(dirname "$0")" && pwd)
. "$here/../../0.3.0/programs/run.sh" # sourced, so that $0 still names this folder
