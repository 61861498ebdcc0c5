// The history checker for the map tests in this directory.
module peerkit/tests/integration/porcupine

go 1.27

require github.com/anishathalye/porcupine v1.3.1
