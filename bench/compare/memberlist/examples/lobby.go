// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// examples/lobby.cpp with memberlist: type the name of a room to enter it, and see who is in which room.

//go:build lobby

package main

import (
	"bufio"
	"fmt"
	"maps"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/hashicorp/memberlist"
)

type player struct {
	noDelegate
	room string
}

func (p *player) NodeMeta(int) []byte { return []byte(p.room) }

// show prints the rooms ("blue: ann bob") whenever they change.
func show(events <-chan memberlist.NodeEvent) {
	roomOf, shown := map[string]string{}, ""
	for e := range events {
		roomOf[e.Node.Name] = string(e.Node.Meta)
		if e.Event == memberlist.NodeLeave || len(e.Node.Meta) == 0 {
			delete(roomOf, e.Node.Name)
		}
		players, text := map[string]string{}, ""
		for _, name := range slices.Sorted(maps.Keys(roomOf)) {
			players[roomOf[name]] += " " + name[:strings.LastIndex(name, "@")]
		}
		for _, room := range slices.Sorted(maps.Keys(players)) {
			text += strings.Trim(strconv.Quote(room), `"`) + ":" + players[room] + "\n"
		}
		if text != shown {
			shown = text
			fmt.Println(text)
		}
	}
}

func main() {
	if len(os.Args) != 5 {
		fmt.Fprintln(os.Stderr, "usage: lobby <key file> <port> <peers> <your name>")
		os.Exit(2)
	}
	me, events := &player{}, make(chan memberlist.NodeEvent)
	go show(events)
	start(os.Args[4], me, &memberlist.ChannelEventDelegate{Ch: events})
	for input := bufio.NewScanner(os.Stdin); input.Scan(); {
		if len(input.Text()) > memberlist.MetaMaxSize { // UpdateNode would panic
			fmt.Println("the name of a room has at most", memberlist.MetaMaxSize, "bytes")
			continue
		}
		me.room = input.Text()
		list.UpdateNode(time.Second)
	}
	list.Leave(time.Second)
}
