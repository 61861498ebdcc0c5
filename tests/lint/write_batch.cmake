# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# For tidy.sh: writes the file BATCH, which includes SOURCES. Their paths begin at the working directory.

cmake_minimum_required(VERSION 3.24)
include("${CMAKE_CURRENT_LIST_DIR}/../batches.cmake")
set(peerkit_batch_renames LLVMFuzzerTestOneInput)
peerkit_write_batch("${BATCH}" "${CMAKE_CURRENT_SOURCE_DIR}" ${SOURCES})
