// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Prints the lines of an HTTP response as they arrive. Usage: stream_client METHOD URL
package main

import (
	"bufio"
	"fmt"
	"log"
	"net/http"
	"os"
)

func main() {
	request, err := http.NewRequest(os.Args[1], os.Args[2], nil)
	if err != nil {
		log.Fatal(err)
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		log.Fatal(err)
	}
	lines := bufio.NewScanner(response.Body)
	for lines.Scan() {
		fmt.Println(lines.Text())
	}
	if lines.Err() != nil {
		log.Fatal(lines.Err())
	}
}
