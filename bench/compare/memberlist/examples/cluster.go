// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Starts a memberlist node from the command line: key file, port and peers.

//go:build cache || job_queue || lobby || rate_limiter

package main

import (
	"crypto/rand"
	"encoding/hex"
	"io"
	"log"
	"os"
	"strconv"
	"strings"

	"github.com/hashicorp/memberlist"
)

var list *memberlist.Memberlist

// noDelegate implements memberlist.Delegate. A program embeds it and replaces the method that it needs.
type noDelegate struct{}

func (noDelegate) NodeMeta(int) []byte             { return nil }
func (noDelegate) NotifyMsg([]byte)                {}
func (noDelegate) GetBroadcasts(int, int) [][]byte { return nil }
func (noDelegate) LocalState(bool) []byte          { return nil }
func (noDelegate) MergeRemoteState([]byte, bool)   {}

// start sets list and joins the peers, or ends the program. The node's name is label, "@" and a random text.
func start(label string, delegate memberlist.Delegate, events memberlist.EventDelegate) {
	text, err := os.ReadFile(os.Args[1])
	if err != nil {
		log.Fatal(err)
	}
	key, err := hex.DecodeString(strings.TrimSpace(string(text)))
	if err != nil || len(key) != 32 {
		log.Fatal("network key: write 64 hexadecimal digits")
	}
	port, err := strconv.Atoi(os.Args[2])
	if err != nil {
		log.Fatal(err)
	}
	config := memberlist.DefaultLANConfig()
	config.Name, config.SecretKey = label+"@"+rand.Text(), key
	config.BindPort, config.AdvertisePort = port, port
	config.AdvertiseAddr = os.Getenv("ADVERTISE_ADDR") // memberlist needs it on a host without a private address
	config.Delegate, config.Events, config.LogOutput = delegate, events, io.Discard
	if list, err = memberlist.Create(config); err != nil {
		log.Fatal(err)
	}
	list.Join(strings.Split(os.Args[3], ",")) // an error is normal: the first node finds no peer
}
