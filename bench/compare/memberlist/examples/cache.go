// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// examples/cache.cpp with memberlist: "set KEY VALUE" and "get KEY" work on each node; two nodes keep every value.

//go:build cache

package main

import (
	"bufio"
	"fmt"
	"os"
	"strings"
	"time"
)

func main() {
	if len(os.Args) != 4 {
		fmt.Fprintln(os.Stderr, "usage: cache <key file> <port> <peers>")
		os.Exit(2)
	}
	values := map[string]string{}
	handlers["set"] = func(line string) string {
		key, value, _ := strings.Cut(line, " ")
		values[key] = value
		replicate(key, "keep", line)
		return "ok"
	}
	handlers["keep"] = func(line string) string {
		key, value, _ := strings.Cut(line, " ")
		values[key] = value
		return ""
	}
	handlers["inherit"] = func(line string) string {
		key, value, _ := strings.Cut(line, " ")
		if _, ok := values[key]; !ok {
			values[key] = value
		}
		return ""
	}
	handlers["get"] = func(key string) string { return values[key] }
	serve("owner")
	go handOver(values, "inherit", func(key string) string { return key + " " + values[key] })

	for input := bufio.NewScanner(os.Stdin); input.Scan(); {
		command, line, _ := strings.Cut(input.Text(), " ")
		key, _, _ := strings.Cut(line, " ")
		answer, err := request(key, command, line, time.Second)
		if err != nil {
			answer = err.Error()
		}
		fmt.Println(answer)
	}
	list.Leave(time.Second)
}
