// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The twin of bench_live with hashicorp/memberlist: the same scenarios, one line of JSON each.
//
// usage: compare-memberlist join NODES LIMIT | serve NODES FIRST COUNT [SUSPICION_MULT] | idle NODES SECONDS | broadcast NODES COUNT | bursts NODES COUNT | state PORT SEED FILE | micro
//
// DefaultLANConfig with a key for AES-256, and, except in bursts, nothing else changed but addresses and the log. All nodes share one process
// and two cores, as those of bench_live do.
package main

import (
	"encoding/binary"
	"encoding/json"
	"fmt"
	"io"
	"log"
	"net"
	"os"
	"runtime"
	"sort"
	"strconv"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/hashicorp/memberlist"
)

func require(held bool, what string) {
	if !held {
		fmt.Fprintln(os.Stderr, "compare-memberlist:", what)
		os.Exit(1)
	}
}

func must[T any](value T, err error) T {
	require(err == nil, fmt.Sprint(err))
	return value
}

// key encrypts all that the nodes send.
var key = []byte("0123456789abcdef0123456789abcdef")

func processSeconds() float64 {
	var used syscall.Rusage
	require(syscall.Getrusage(syscall.RUSAGE_SELF, &used) == nil, "no rusage")
	of := func(t syscall.Timeval) float64 { return float64(t.Sec) + 1e-6*float64(t.Usec) }
	return of(used.Utime) + of(used.Stime)
}

// counted is memberlist's own transport; it counts what is handed to sockets.
type counted struct {
	*memberlist.NetTransport
	packets, bytes *atomic.Int64
	streams        chan net.Conn
}

type countedConn struct {
	net.Conn
	bytes *atomic.Int64
}

func (c countedConn) Write(b []byte) (int, error) {
	n, err := c.Conn.Write(b)
	c.bytes.Add(int64(n))
	return n, err
}

func (t *counted) WriteToAddress(b []byte, a memberlist.Address) (time.Time, error) {
	t.packets.Add(1)
	t.bytes.Add(int64(len(b)))
	return t.NetTransport.WriteToAddress(b, a)
}
func (t *counted) WriteTo(b []byte, addr string) (time.Time, error) {
	return t.WriteToAddress(b, memberlist.Address{Addr: addr})
}
func (t *counted) DialAddressTimeout(a memberlist.Address, d time.Duration) (net.Conn, error) {
	conn, err := t.NetTransport.DialAddressTimeout(a, d)
	if err != nil {
		return nil, err
	}
	return countedConn{conn, t.bytes}, nil
}
func (t *counted) DialTimeout(addr string, d time.Duration) (net.Conn, error) {
	return t.DialAddressTimeout(memberlist.Address{Addr: addr}, d)
}
func (t *counted) StreamCh() <-chan net.Conn { return t.streams }

// node is one member. It passes on every broadcast it has not seen, as Serf does.
type node struct {
	of     *cluster
	number int
	list   *memberlist.Memberlist
	queue  memberlist.TransmitLimitedQueue
	alive  int
	full   bool
	mutex  sync.Mutex
	seen   map[uint32]bool
}

func (n *node) NotifyJoin(*memberlist.Node)   { n.change(+1) }
func (n *node) NotifyLeave(*memberlist.Node)  { n.change(-1) }
func (n *node) NotifyUpdate(*memberlist.Node) {}
func (n *node) change(by int) {
	n.alive += by
	n.of.pair(by)
	full := n.alive == n.of.wanted
	if full != n.full {
		n.full = full
		n.of.count(full)
	}
}

func (n *node) NodeMeta(int) []byte           { return []byte("2.14.3 worker zone=eu-west-1a ok") }
func (n *node) LocalState(bool) []byte        { return nil }
func (n *node) MergeRemoteState([]byte, bool) {}
func (n *node) GetBroadcasts(overhead, limit int) [][]byte {
	return n.queue.GetBroadcasts(overhead, limit)
}
func (n *node) NotifyMsg(m []byte) {
	if len(m) < 4 {
		return
	}
	id := uint32(m[0])<<24 | uint32(m[1])<<16 | uint32(m[2])<<8 | uint32(m[3])
	n.mutex.Lock()
	known := n.seen[id]
	n.seen[id] = true
	n.mutex.Unlock()
	if known {
		return
	}
	n.of.delivered(id)
	n.queue.QueueBroadcast(payload(append([]byte(nil), m...)))
}

type payload []byte

func (p payload) Invalidates(memberlist.Broadcast) bool { return false }
func (p payload) Message() []byte                       { return p }
func (p payload) Finished()                             {}
func (p payload) UniqueBroadcast()                      {}

type cluster struct {
	wanted         int
	packets, bytes atomic.Int64
	nodes          []*node

	mutex     sync.Mutex
	pairs     int
	most      time.Time // when 99 of 100 pairs knew each other
	complete  int
	completed time.Time
	arrived   map[uint32]int
	last      map[uint32]time.Time
}

func (c *cluster) pair(by int) {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	c.pairs += by
	if c.most.IsZero() && c.pairs*100 >= c.wanted*c.wanted*99 {
		c.most = time.Now()
	}
}
func (c *cluster) count(full bool) {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	if full {
		c.complete++
	} else {
		c.complete--
	}
	c.completed = time.Now()
}
func (c *cluster) delivered(id uint32) {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	c.arrived[id]++
	c.last[id] = time.Now()
}

func makeCluster(size int, options ...func(*memberlist.Config)) *cluster {
	c := &cluster{wanted: size, arrived: map[uint32]int{}, last: map[uint32]time.Time{}}
	silent := log.New(io.Discard, "", 0)
	for i := 0; i < size; i++ {
		n := &node{of: c, number: i, seen: map[uint32]bool{}}
		n.queue.NumNodes = func() int { return size }
		n.queue.RetransmitMult = memberlist.DefaultLANConfig().RetransmitMult
		under := must(memberlist.NewNetTransport(&memberlist.NetTransportConfig{
			BindAddrs: []string{"127.0.0.1"}, BindPort: 0, Logger: silent}))
		t := &counted{under, &c.packets, &c.bytes, make(chan net.Conn)}
		go func() {
			for conn := range under.StreamCh() {
				t.streams <- countedConn{conn, &c.bytes}
			}
		}()
		config := memberlist.DefaultLANConfig()
		config.Name = "n" + strconv.Itoa(i)
		config.BindAddr = "127.0.0.1"
		config.BindPort = under.GetAutoBindPort()
		config.AdvertisePort = config.BindPort
		config.Transport = t
		config.Logger = silent
		config.SecretKey = key
		config.Events = n
		config.Delegate = n
		for _, option := range options {
			option(config)
		}
		n.list = must(memberlist.Create(config))
		c.nodes = append(c.nodes, n)
	}
	return c
}

func joinSeed(list *memberlist.Memberlist, seed string) {
	for {
		if _, err := list.Join([]string{seed}); err == nil {
			return
		}
		time.Sleep(100 * time.Millisecond)
	}
}

// join lets all nodes join through the first one, eight at a time, which suits memberlist better than all at once, and
// returns when every node sees all; the time runs from the first call. After the limit it tells how many do.
func (c *cluster) join(limit time.Duration) map[string]any {
	seed := fmt.Sprintf("127.0.0.1:%d", c.nodes[0].list.LocalNode().Port)
	begun := time.Now()
	slots := make(chan bool, 8)
	for _, n := range c.nodes[1:] {
		go func() {
			slots <- true
			joinSeed(n.list, seed)
			<-slots
		}()
	}
	for {
		c.mutex.Lock()
		complete, at, most := c.complete, c.completed, c.most
		c.mutex.Unlock()
		if complete == c.wanted || time.Since(begun) > limit {
			figures := map[string]any{"all_see_all_s": nil, "complete": complete, "most_pairs_s": nil}
			if complete == c.wanted {
				figures["all_see_all_s"] = at.Sub(begun).Seconds()
			}
			if !most.IsZero() {
				figures["most_pairs_s"] = most.Sub(begun).Seconds()
			}
			return figures
		}
		time.Sleep(5 * time.Millisecond)
	}
}

func median(values []float64) float64 {
	sort.Float64s(values)
	return values[len(values)/2]
}

func join(nodes, limit int) map[string]any {
	before := processSeconds()
	c := makeCluster(nodes)
	figures := c.join(time.Duration(limit) * time.Second)
	figures["cpu_ms_per_node"] = (processSeconds() - before) * 1e3 / float64(nodes)
	figures["bytes_per_node"] = float64(c.bytes.Load()) / float64(nodes)
	return figures
}

func idle(nodes, seconds int) map[string]float64 {
	c := makeCluster(nodes)
	c.join(time.Minute)
	time.Sleep(30 * time.Second)
	packets, bytes, processor, begun := c.packets.Load(), c.bytes.Load(), processSeconds(), time.Now()
	time.Sleep(time.Duration(seconds) * time.Second)
	per := time.Since(begun).Seconds() * float64(nodes)
	return map[string]float64{"cpu_ms_per_s": (processSeconds() - processor) * 1e3 / per,
		"bytes_per_s":     float64(c.bytes.Load()-bytes) / per,
		"datagrams_per_s": float64(c.packets.Load()-packets) / per}
}

func (c *cluster) settle() {
	var lists []*memberlist.Memberlist
	for _, n := range c.nodes {
		lists = append(lists, n.list)
	}
	formCluster(lists)
	time.Sleep(3 * time.Second)
}

// broadcast tells all nodes 256 bytes, again and again, from a different node each time.
func broadcast(nodes, count int) map[string]any {
	c := makeCluster(nodes)
	c.settle()
	var took []any
	missed := 0
	for i := 0; i < count; i++ {
		id := uint32(i + 1)
		m := make([]byte, 256)
		m[0], m[1], m[2], m[3] = byte(id>>24), byte(id>>16), byte(id>>8), byte(id)
		begun := time.Now()
		c.nodes[i*7%nodes].NotifyMsg(m)
		for {
			c.mutex.Lock()
			arrived, last := c.arrived[id], c.last[id]
			c.mutex.Unlock()
			if arrived == nodes {
				took = append(took, last.Sub(begun).Seconds()*1e3)
				break
			}
			if time.Since(begun) > 10*time.Second {
				missed += nodes - arrived
				took = append(took, nil)
				break
			}
			time.Sleep(time.Millisecond)
		}
	}
	return map[string]any{"latency_ms": took, "missed": missed}
}

// bursts lets the next node broadcast 25 messages of 100 bytes every 25 ms. The nodes gossip as often as peerkit's do,
// because the default interval cannot carry this load.
func bursts(nodes, count int) map[string]any {
	const burstSize = 25
	c := makeCluster(nodes, func(config *memberlist.Config) { config.GossipInterval = 20 * time.Millisecond })
	c.settle()
	before := processSeconds()
	for burst := range count {
		for i := range burstSize {
			m := make([]byte, 100)
			binary.BigEndian.PutUint32(m, uint32(burst*burstSize+i))
			c.nodes[burst%nodes].NotifyMsg(m)
		}
		time.Sleep(25 * time.Millisecond)
	}
	delivered := func() (sum int) {
		c.mutex.Lock()
		defer c.mutex.Unlock()
		for _, arrived := range c.arrived {
			sum += arrived - 1 // the sender does not count
		}
		return sum
	}
	expected := count * burstSize * (nodes - 1)
	for end := time.Now().Add(10 * time.Second); delivered() < expected && time.Now().Before(end); {
		time.Sleep(20 * time.Millisecond)
	}
	return map[string]any{"cpu_us": (processSeconds() - before) * 1e6 / float64(delivered()), "missed": expected - delivered()}
}

func main() {
	runtime.GOMAXPROCS(2)
	number := func(i int) int {
		require(len(os.Args) > i, "an argument is missing")
		return must(strconv.Atoi(os.Args[i]))
	}
	require(len(os.Args) > 1, "usage: join NODES LIMIT | serve NODES FIRST COUNT [SUSPICION_MULT] | idle NODES SECONDS | broadcast NODES COUNT | bursts NODES COUNT | state PORT SEED FILE | micro")
	var figures any
	switch os.Args[1] {
	case "join":
		figures = join(number(2), number(3))
	case "serve":
		suspicionMult := memberlist.DefaultLANConfig().SuspicionMult
		if len(os.Args) > 5 {
			suspicionMult = number(5)
		}
		serve(number(3), number(4), suspicionMult)
		return
	case "state":
		require(len(os.Args) == 5, "usage: state PORT SEED FILE")
		shareState(number(2), os.Args[3], os.Args[4])
		return
	case "idle":
		figures = idle(number(2), number(3))
	case "broadcast":
		figures = broadcast(number(2), number(3))
	case "bursts":
		figures = bursts(number(2), number(3))
	case "micro":
		figures = micro()
	default:
		require(false, "no such scenario: "+os.Args[1])
	}
	fmt.Println(string(must(json.Marshal(figures))))
}
