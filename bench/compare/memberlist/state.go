// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// One replica of a grow-only set of lines, as a memberlist delegate. bench/compare/shared_state.py drives it.
package main

import (
	"bufio"
	"bytes"
	"fmt"
	"io"
	"log"
	"os"
	"sync"

	"github.com/hashicorp/memberlist"
)

// lineSet gossips each update onwards when it first sees it, as Alertmanager does.
type lineSet struct {
	mutex sync.Mutex
	lines map[string]struct{}
	bytes int
	queue memberlist.TransmitLimitedQueue
}

// update has no name, so that the queue does not search for broadcasts to invalidate.
type update struct{ payload }

func (update) UniqueBroadcast() {}

func (s *lineSet) merge(text []byte) (hasGrown bool) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	for line := range bytes.Lines(text) {
		line = bytes.TrimSuffix(line, []byte("\n"))
		if _, known := s.lines[string(line)]; !known {
			s.lines[string(line)] = struct{}{}
			s.bytes += len(line) + 1
			hasGrown = true
		}
	}
	return hasGrown
}

func (s *lineSet) LocalState(bool) []byte {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	text := make([]byte, 0, s.bytes)
	for line := range s.lines {
		text = append(append(text, line...), '\n')
	}
	return text
}

func (s *lineSet) NotifyMsg(line []byte) {
	if s.merge(line) {
		s.queue.QueueBroadcast(update{bytes.Clone(line)})
	}
}

func (s *lineSet) MergeRemoteState(text []byte, _ bool) { s.merge(text) }
func (s *lineSet) NodeMeta(int) []byte                  { return nil }
func (s *lineSet) GetBroadcasts(overhead, limit int) [][]byte {
	return s.queue.GetBroadcasts(overhead, limit)
}

func shareState(port int, seed, file string) {
	state := &lineSet{lines: map[string]struct{}{}}
	state.merge(must(os.ReadFile(file)))
	config := memberlist.DefaultLANConfig()
	config.Name = fmt.Sprint("n", port)
	config.BindAddr, config.BindPort, config.AdvertisePort = "127.0.0.1", port, port
	config.SecretKey = key
	config.Logger = log.New(io.Discard, "", 0)
	config.Delegate = state
	state.queue.RetransmitMult = config.RetransmitMult
	list := must(memberlist.Create(config))
	state.queue.NumNodes = list.NumMembers
	if seed != "" {
		go joinSeed(list, seed)
	}
	for input := bufio.NewScanner(os.Stdin); input.Scan(); {
		if len(input.Bytes()) != 0 {
			state.NotifyMsg(input.Bytes())
			continue
		}
		state.mutex.Lock()
		fmt.Println(len(state.lines))
		state.mutex.Unlock()
	}
}
