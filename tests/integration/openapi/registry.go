// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The operations of the registry API.
package main

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"os/exec"
	"strings"

	"client/registry"
)

// sign sends one request to integration_registry_signer.
func sign(signer string, words ...any) []string {
	command := exec.Command(signer, "serve", "peerkit")
	command.Stdin = strings.NewReader(fmt.Sprintln(words...))
	return strings.Fields(string(must(command.Output())))
}

func register(api *registry.DefaultAPIService, address, signer string, number int) registry.Lease {
	const incarnation = 1 << 40
	record := sign(signer, "record", number, fmt.Sprint("n", number), 9000, incarnation)[1]
	request := registry.NewRegistration(address, record)
	challenge := refusal(api.Register(ctx).Registration(*request).Execute()).(registry.Error)
	expect(challenge.Error.Code, registry.CHALLENGE)
	request.SetProof(sign(signer, "proof", number, challenge.GetChallenge(), string(must(json.Marshal(request))))[0])
	request.SetChallenge(challenge.GetChallenge())
	registered := ok(api.Register(ctx).Registration(*request).Execute())
	return *registry.NewLease(registered.GetNodeId(), registered.GetLease())
}

func callRegistry(client *http.Client, url, token, signer string) {
	config := registry.NewConfiguration()
	config.HTTPClient, config.Servers[0].URL = client, url
	api := registry.NewAPIClient(config).DefaultAPI
	trusted := context.WithValue(ctx, registry.ContextAccessToken, token)

	address := strings.TrimPrefix(url, "http://")
	first, second := register(api, address, signer, 1), register(api, address, signer, 2)
	ok(api.Heartbeat(ctx).Lease(first).Execute())
	forwarded := *registry.NewHeartbeats([]string{second.NodeId})
	ok(api.Heartbeats(trusted).PeerkitReplica("r1").PeerkitRole("secondary").Heartbeats(forwarded).Execute())

	page := ok(api.Nodes(ctx).Limit(1).Execute())
	expect(page.Nodes[0].GetFirstSeen() > 1<<32, true)
	expect(len(ok(api.Nodes(ctx).Cursor(page.GetNext()).Form("compact").Execute()).Nodes), 1)
	_, response, _ := api.Nodes(ctx).Execute()
	_, response, _ = api.Nodes(ctx).IfNoneMatch(response.Header.Get("ETag")).Execute()
	expect(response.StatusCode, http.StatusNotModified)
	snapshot := ok(api.Snapshot(trusted).PeerkitReplica("r1").Execute())
	expect(len(snapshot.Nodes), 2)

	ok(api.Deregister(ctx).Lease(first).Execute())
	ok(api.Release(trusted).ReleaseRequest(*registry.NewReleaseRequest("n2")).Execute())
	changes := ok(api.Changes(ctx).Since(snapshot.To).Epoch(snapshot.Epoch).Execute())
	expect(len(changes.Removed), 2)
	expect(changes.Removed[0].GetIncarnation(), int64(1<<40))
	expect(refusal(api.Heartbeat(ctx).Lease(first).Execute()).(registry.Error).Error.Code, registry.UNKNOWN_NODE)
	expect(ok(api.Health(ctx).Execute()).GetRole(), "root")
	expect(strings.Contains(ok(api.Metrics(ctx).Execute()), "peerkit_registry_"), true)
}
