// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).

// Command porcupine checks a map history against a consistency model, key by key.
package main

import (
	"encoding/json"
	"fmt"
	"log"
	"math"
	"os"
	"time"

	"github.com/anishathalye/porcupine"
)

const usage = `usage: porcupine register|replicas HISTORY.json OUTPUT.html

Prints Ok, or else Illegal or Unknown (timed out) for the first key that fails, and visualises that key's history.`

const timeoutPerKey = time.Minute

// call mirrors Call in history.py, which documents the fields.
type call struct {
	Client, Node     int
	Kind, Key, Value string
	Start, End       int64
	Error, Exemption string
	Final            bool
}

// operationsByKey returns each key's operations, in the order in which the keys first appear.
func operationsByKey(calls []call) [][]porcupine.Operation {
	var histories [][]porcupine.Operation
	index := map[string]int{}
	for _, c := range calls {
		if c.Kind == "get" && (c.Error != "" || c.Exemption != "") {
			continue
		}
		operation := porcupine.Operation{ClientId: c.Client, Input: c, Call: c.Start, Return: c.End}
		if c.Error != "" {
			// Manual (docs/data.md): "A write that fails or times out may still take effect, and concurrent calls may
			// be applied in any order."
			// Ordering it after every read is equivalent to never applying it. The visualiser needs some headroom.
			operation.Return = math.MaxInt64 / 2
		}
		if _, found := index[c.Key]; !found {
			index[c.Key] = len(histories)
			histories = append(histories, nil)
		}
		histories[index[c.Key]] = append(histories[index[c.Key]], operation)
	}
	return histories
}

func main() {
	log.SetFlags(0)
	if len(os.Args) != 4 {
		log.Fatal(usage)
	}
	model, found := map[string]porcupine.Model{"register": register, "replicas": replicas}[os.Args[1]]
	if !found {
		log.Fatal(usage)
	}
	file, err := os.Open(os.Args[2])
	if err != nil {
		log.Fatal(err)
	}
	decoder := json.NewDecoder(file)
	decoder.DisallowUnknownFields()
	var calls []call
	if err := decoder.Decode(&calls); err != nil {
		log.Fatal(err)
	}
	for _, history := range operationsByKey(calls) {
		if result, info := porcupine.CheckOperationsVerbose(model, history, timeoutPerKey); result != porcupine.Ok {
			if err := porcupine.VisualizePath(model, info, os.Args[3]); err != nil {
				log.Fatal(err)
			}
			fmt.Println(result)
			return
		}
	}
	fmt.Println(porcupine.Ok)
}
