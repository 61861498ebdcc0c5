// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// examples/job_queue.cpp with memberlist: workers count primes; without "work", type one limit a line.

//go:build job_queue

package main

import (
	"bufio"
	"fmt"
	"os"
	"strconv"
	"strings"
	"sync"
	"time"
)

func countPrimesBelow(text string) string {
	limit, err := strconv.Atoi(text)
	if err != nil {
		return err.Error()
	}
	count := 0
	for n := 2; n < limit; n++ {
		divisor := 2
		for divisor*divisor <= n && n%divisor != 0 {
			divisor++
		}
		if divisor*divisor > n {
			count++
		}
	}
	return strconv.Itoa(count)
}

func main() {
	if len(os.Args) == 5 && os.Args[4] == "work" {
		handlers["primes"] = countPrimesBelow
		serve("owner")
		select {}
	}
	if len(os.Args) != 4 {
		fmt.Fprintln(os.Stderr, "usage: job_queue <key file> <port> <peers> [work]")
		os.Exit(2)
	}
	serve("client")
	// A job goes only to the workers that are known when it starts, so wait for those that start with this node.
	for alone := true; alone; alone = list.NumMembers() < 2 {
		time.Sleep(time.Second)
		list.Join(strings.Split(os.Args[3], ","))
	}
	var jobs sync.WaitGroup
	for input := bufio.NewScanner(os.Stdin); input.Scan(); {
		limit := input.Text()
		jobs.Go(func() {
			count, err := request(limit, "primes", limit, time.Minute)
			if err != nil {
				count = err.Error()
			}
			fmt.Println(limit + ": " + count)
		})
	}
	jobs.Wait()
	list.Leave(time.Second)
}
