// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Calls every operation of one API, panics on a wrong result, and prints each request that succeeded.
//
//	client node URL PEER_ADDRESS PEER_ID
//	client registry URL TOKEN SIGNER
package main

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"reflect"
	"strings"
)

func main() {
	client := &http.Client{Transport: recorder{}}
	if os.Args[1] == "node" {
		callNode(client, os.Args[2], os.Args[3], os.Args[4])
	} else {
		callRegistry(client, os.Args[2], os.Args[3], os.Args[4])
	}
}

// recorder prints the requests that succeed, with their JSON responses. A generated client waits for the end of the
// body, so this also takes over the body of a streaming response, if the request's context asks for it.
type recorder struct{}

func (recorder) RoundTrip(request *http.Request) (*http.Response, error) {
	response, err := (&http.Transport{}).RoundTrip(request)
	if err != nil || response.StatusCode != http.StatusOK {
		return response, err
	}
	var document []byte
	if lines, ok := request.Context().Value(streamKey{}).(*stream); ok {
		lines.Scanner = bufio.NewScanner(response.Body)
		response.Body = http.NoBody
	} else if response.Header.Get("Content-Type") == "application/json" {
		document = bytes.TrimSpace(must(io.ReadAll(response.Body)))
		response.Body = io.NopCloser(bytes.NewReader(document))
	}
	fmt.Printf("%s %s %s\n", request.Method, request.URL.RequestURI(), document)
	return response, nil
}

type streamKey struct{}

type stream struct{ *bufio.Scanner }

// streaming returns a context for one call, and the lines of that call's response.
func streaming() (context.Context, *stream) {
	lines := &stream{}
	return context.WithValue(context.Background(), streamKey{}, lines), lines
}

// find returns the next line that is not empty and contains text.
func (lines *stream) find(text string) []byte {
	for lines.Scan() {
		if len(lines.Bytes()) != 0 && strings.Contains(lines.Text(), text) {
			return lines.Bytes()
		}
	}
	panic(fmt.Sprintf("the response ended without %q: %v", text, lines.Err()))
}

// next decodes the next line with a generated model.
func next[Model any](lines *stream) (model Model) {
	check(json.Unmarshal(lines.find(""), &model))
	return model
}

func check(err error) {
	if response, ok := err.(interface{ Body() []byte }); ok {
		panic(fmt.Sprintf("%v: %s", err, response.Body()))
	} else if err != nil {
		panic(err)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

// ok returns the result of a call that must succeed.
func ok[T any](result T, _ *http.Response, err error) T { return must(result, err) }

// refusal returns the decoded error document of a call that must fail.
func refusal(_ any, _ *http.Response, err error) any { return err.(interface{ Model() any }).Model() }

func expect(got, want any) {
	if !reflect.DeepEqual(got, want) {
		panic(fmt.Sprintf("got %#v, want %#v", got, want))
	}
}
