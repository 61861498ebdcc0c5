// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Keeps the value of each key on two owners.

//go:build cache || rate_limiter

package main

import (
	"slices"
	"time"

	"github.com/hashicorp/memberlist"
)

// replicate sends a message to the first two owners of a key, except this node and the nodes in skip.
func replicate(key, topic, body string, skip ...*memberlist.Node) {
	for _, owner := range owners(list.Members(), key, 2) {
		if owner != list.LocalNode() && !slices.Contains(skip, owner) {
			send(owner, message{Topic: topic, Body: body})
		}
	}
}

// handOver sends each value to the new owners of its key when members change. It never returns.
// It polls, because an event delegate runs under the lock that list.Members needs.
func handOver[V any](values map[string]V, topic string, encode func(key string) string) {
	before := list.Members()
	for range time.Tick(100 * time.Millisecond) {
		now := list.Members()
		if len(now) != len(before) || slices.ContainsFunc(now, func(n *memberlist.Node) bool {
			return !slices.Contains(before, n)
		}) {
			mutex.Lock()
			for key := range values {
				replicate(key, topic, encode(key), owners(before, key, 2)...)
			}
			mutex.Unlock()
		}
		before = now
	}
}
