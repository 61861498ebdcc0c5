// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Sends requests to the owners of a key. memberlist itself has only one-way messages.

//go:build cache || job_queue || rate_limiter

package main

import (
	"bytes"
	"crypto/rand"
	"crypto/sha256"
	"encoding/gob"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/hashicorp/memberlist"
)

// A message with From is a request. Its answer has the same ID and no From.
type message struct {
	Topic, Body, ID string
	From            *memberlist.Node
}

var (
	mutex    sync.Mutex                              // held while a handler runs
	handlers = map[string]func(body string) string{} // by topic; set them before serve
	pending  sync.Map                                // the channel for the answer, by request ID
)

type receiver struct{ noDelegate }

func (receiver) NotifyMsg(data []byte) {
	var m message
	if gob.NewDecoder(bytes.NewReader(data)).Decode(&m) != nil {
		return
	}
	mutex.Lock()
	defer mutex.Unlock()
	if handle, ok := handlers[m.Topic]; ok {
		if answer := handle(m.Body); m.From != nil {
			send(m.From, message{Body: answer, ID: m.ID})
		}
	} else if answer, ok := pending.Load(m.ID); ok && m.From == nil {
		answer.(chan string) <- m.Body
	}
}

// serve starts the node. Only nodes with the label "owner" own keys.
func serve(label string) {
	mutex.Lock() // a message may arrive before list is set
	defer mutex.Unlock()
	start(label, receiver{}, nil)
}

// send returns immediately and reports no errors.
func send(to *memberlist.Node, m message) {
	var data bytes.Buffer
	gob.NewEncoder(&data).Encode(m)
	go list.SendReliable(to, data.Bytes())
}

// owners returns the first count owners of a key, by rendezvous hashing.
func owners(members []*memberlist.Node, key string, count int) []*memberlist.Node {
	ranked := slices.DeleteFunc(slices.Clone(members), func(n *memberlist.Node) bool {
		return !strings.HasPrefix(n.Name, "owner@")
	})
	slices.SortFunc(ranked, func(a, b *memberlist.Node) int {
		x, y := sha256.Sum256([]byte(a.Name+key)), sha256.Sum256([]byte(b.Name+key))
		return bytes.Compare(x[:], y[:])
	})
	return ranked[:min(count, len(ranked))]
}

// request asks up to three owners of a key in turn. It waits until an owner answers, is declared dead, or has used
// its part of the timeout.
func request(key, topic, body string, timeout time.Duration) (string, error) {
	id, answer := rand.Text(), make(chan string, 3) // each owner may answer
	pending.Store(id, answer)
	defer pending.Delete(id)
	candidates := owners(list.Members(), key, 3)
	for _, owner := range candidates {
		send(owner, message{topic, body, id, list.LocalNode()})
		end := time.Now().Add(timeout / time.Duration(len(candidates)))
		for time.Now().Before(end) && slices.Contains(list.Members(), owner) {
			select {
			case text := <-answer:
				return text, nil
			case <-time.After(min(time.Until(end), time.Second)):
			}
		}
	}
	return "", fmt.Errorf("no owner of %q answered", key)
}
