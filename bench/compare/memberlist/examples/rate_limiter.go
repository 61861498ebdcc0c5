// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// examples/rate_limiter.cpp with memberlist: GET /take?key=K answers 200, or 429 if the key was taken too often.

//go:build rate_limiter

package main

import (
	"fmt"
	"log"
	"net/http"
	"os"
	"strconv"
	"strings"
	"time"
)

const burst, perSecond = 10, 5

// The zero bucket is full, because its time is long ago.
type bucket struct {
	tokens float64
	at     time.Time
}

func main() {
	if len(os.Args) != 5 {
		fmt.Fprintln(os.Stderr, "usage: rate_limiter <key file> <port> <peers> <http port>")
		os.Exit(2)
	}
	buckets := map[string]bucket{}
	encode := func(key string) string { return fmt.Sprintf("%f %s", buckets[key].tokens, key) }
	handlers["take"] = func(key string) (answer string) {
		tokens := min(burst, buckets[key].tokens+perSecond*time.Since(buckets[key].at).Seconds())
		if tokens >= 1 {
			tokens, answer = tokens-1, "yes"
		}
		buckets[key] = bucket{tokens, time.Now()}
		replicate(key, "copy", encode(key))
		return answer
	}
	handlers["copy"] = func(body string) string {
		number, key, _ := strings.Cut(body, " ")
		tokens, _ := strconv.ParseFloat(number, 64)
		buckets[key] = bucket{tokens, time.Now()}
		return ""
	}
	serve("owner")
	go handOver(buckets, "copy", encode)

	http.HandleFunc("GET /take", func(w http.ResponseWriter, r *http.Request) {
		key := r.FormValue("key")
		if answer, err := request(key, "take", key, 300*time.Millisecond); err != nil {
			w.WriteHeader(http.StatusServiceUnavailable)
		} else if answer == "" {
			w.WriteHeader(http.StatusTooManyRequests)
		}
	})
	log.Fatal(http.ListenAndServe("127.0.0.1:"+os.Args[4], nil))
}
