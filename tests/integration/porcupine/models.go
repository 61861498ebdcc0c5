// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Sequential specifications of one key. The empty string stands for a missing value, so an erase is a write of "".

package main

import (
	"fmt"
	"hash/maphash"
	"strings"

	"github.com/anishathalye/porcupine"
)

// register is a read/write register: a read returns the last write.
var register = porcupine.Model{
	Init: func() any { return "" },
	Step: func(state, input, _ any) (bool, any) {
		c := input.(call)
		if c.Kind == "get" {
			return c.Value == state, state
		}
		return true, c.Value
	},
	DescribeOperation: describe,
}

const maxNodes = 8

type replicaState struct {
	log     string        // every write in timestamp order, as "[a][][b]"; a string keeps the state comparable
	offsets [maxNodes]int // where in the log each node's last read or write is
}

var hashSeed = maphash.MakeSeed()

// replicas is a last-writer-wins register with asynchronous replication. All nodes share this machine's clock, so
// timestamp order is real-time order. A node may lag, but never goes back behind a value that it has read or written,
// and its final read returns the last write.
//
// Manual (docs/data.md): "Eventual consistency. A node reads its own writes."
var replicas = porcupine.Model{
	Init: func() any { return replicaState{log: "[]"} },
	Step: func(state, input, _ any) (bool, any) {
		s, c := state.(replicaState), input.(call)
		entry := "[" + c.Value + "]"
		if c.Kind != "get" {
			s.offsets[c.Node] = len(s.log)
			s.log += entry
			return true, s
		}
		if c.Final {
			return strings.HasSuffix(s.log, entry), s
		}
		// Erases are indistinguishable. Choosing the earliest rules out nothing that a later one would allow.
		distance := strings.Index(s.log[s.offsets[c.Node]:], entry)
		s.offsets[c.Node] += distance
		return distance >= 0, s
	},
	Hash:              func(state any) uint64 { return maphash.String(hashSeed, state.(replicaState).log) },
	DescribeOperation: describe,
}

func describe(input, _ any) string {
	c := input.(call)
	return fmt.Sprintf("n%d: %s %s %q %s", c.Node, c.Kind, c.Key, c.Value, c.Error)
}
