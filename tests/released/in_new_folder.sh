#!/bin/sh
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# in_new_folder.sh PROGRAM [FILE...]: runs the program in a new folder that has copies of the files and folders.
set -eu
program=$1
shift
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
[ $# -eq 0 ] || cp -R "$@" "$folder"
cd "$folder"
"$program"
