// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The operations of the node API. The node has the maps flags and sessions, an echo query handler, and one peer.
package main

import (
	"context"
	"io"
	"net/http"
	"slices"
	"strings"

	"client/node"
)

var (
	ctx    = context.Background()
	binary = []byte{0xff, 0, '\n'} // "/wAK" in Base64
)

func callNode(client *http.Client, url, peerAddress, peerID string) {
	config := node.NewConfiguration()
	config.HTTPClient, config.Servers[0].URL = client, url
	api := node.NewAPIClient(config).DefaultAPI
	readStatus(api, peerID)
	describeNode(api)
	exchangeMessages(api)
	useMap(api, "flags")
	useMap(api, "sessions")
	operate(api, peerAddress, peerID)
}

func readStatus(api *node.DefaultAPIService, peerID string) {
	expect(strings.Contains(ok(api.GetDashboard(ctx).Execute()), "<title>"), true)
	expect(strings.Contains(ok(api.GetMetrics(ctx).Execute()), "peerkit_node_"), true)
	expect(len(ok(api.GetHealth(ctx).Execute()).Maps), 2)
	expect(len(ok(api.GetHealth(ctx).Prefer("return=minimal").Execute()).Members), 0)
	expect(ok(api.GetLiveness(ctx).Execute()).Status, "ok")
	expect(ok(api.GetReadiness(ctx).Execute()).Ready, true)
	expect(ok(api.ListMembers(ctx).Name("n1").Departed(true).Execute()).Members.Members[0].Id, peerID)
	expect(ok(api.ListMembers(ctx).Explain(peerID).Execute()).Explanation.State, node.ALIVE)
	expect(len(ok(api.GetProbeOrder(ctx).Execute()).Order), 2)
	expect(len(ok(api.ListKeyIds(ctx).Execute()).Keys), 1)
	expect(len(ok(api.ListScrapeTargets(ctx).Execute())), 2)
	expect(ok(api.GetHistory(ctx).Execute()).Samples[0].TimeMs > 1<<32, true)
	expect(len(ok(api.GetHistory(ctx).Last(1).Execute()).Samples), 1)
}

func describeNode(api *node.DefaultAPIService) {
	ok(api.SetEntry(ctx, "a/b").Body(string(binary)).Execute())
	expect(ok(api.ListEntries(ctx).Prefix("a/").Execute()).Entries[0].GetValueBase64(), "/wAK")
	ok(api.EraseEntry(ctx, "a/b").Execute())
	everyone := ok(api.ListChanges(ctx).Execute())
	expect([]any{everyone.Complete, len(everyone.Members)}, []any{true, 2})
	ok(api.SetLabel(ctx, "zone").Body("a").Execute())
	changes := ok(api.ListChanges(ctx).Since(everyone.Cursor).Execute())
	hasZone := func(member node.Member) bool { return member.Labels["zone"] == "a" }
	expect([]bool{changes.Complete, slices.ContainsFunc(changes.Members, hasZone)}, []bool{false, true})
	expect(ok(api.ListMembers(ctx).Filter("zone=a").Execute()).Members.Members[0].Labels["zone"], "a")
	ok(api.RemoveLabel(ctx, "zone").Execute())
	ok(api.SetService(ctx, "job").Check("ttl:1h").Keep(true).Body("80").Execute())
	ok(api.ReportHealth(ctx, "job").Body("warning slow").Execute())
	expect(ok(api.ListServices(ctx).Service("job").Execute()).Services[0].Health, node.WARNING)
	expect(ok(api.StartMaintenance(ctx, "*").Body("disk").Execute()).Services, []string{"job"})
	ok(api.EndMaintenance(ctx, "*").Execute())
	ok(api.RemoveService(ctx, "job").Execute())
}

func exchangeMessages(api *node.DefaultAPIService) {
	streamed, events := streaming()
	ok(api.StreamEvents(streamed).LastEventID("1-1").Execute())
	events.find(`"event":"lagged"`)
	ok(api.Broadcast(ctx, "deploy").Body("version 7").Execute())
	events.find("version 7")
	expect(strings.Contains(ok(api.StreamEvents(ctx).Poll(true).Execute()), "version 7"), true)

	streamed, messages := streaming()
	ok(api.Subscribe(streamed).Prefix("a/").Execute())
	ok(api.Publish(ctx, "a/b").Body(string(binary)).Execute())
	expect(next[node.TopicLine](messages).Message.GetPayloadBase64(), "/wAK")
	expect(ok(api.GetTopicStats(ctx).Execute()).Published, int64(1))

	streamed, responses := streaming()
	ok(api.Query(streamed, "echo").Name("n1").Timeout(30).Body("hello").Execute())
	expect(next[node.QueryLine](responses).QueryResponse.GetAnswer(), "hello")
	expect(next[node.QueryLine](responses).QueryTotal.Answered, int64(1))
}

func useMap(api *node.DefaultAPIService, name string) {
	streamed, changes := streaming()
	ok(api.ListOrWatch(streamed, name).Watch(true).Snapshot(true).Execute())
	expect(next[node.WatchLine](changes).Synced, node.PtrBool(true))

	key := "a/b?" + string(binary)
	ok(api.SetValue(ctx, name, key).Ttl(900).Body(string(binary)).Execute())
	expect(next[node.WatchLine](changes).ValueBase64, node.PtrString("/wAK"))
	expect(must(io.ReadAll(ok(api.GetValue(ctx, name, key).Execute()))), binary)
	listed := ok(api.ListOrWatch(ctx, name).Prefix("a/").Limit(1).Execute()).Values[0]
	expect([]string{listed.GetKeyBase64(), listed.GetValueBase64()}, []string{"YS9iP/8ACg==", "/wAK"})
	ok(api.SetTtl(ctx, name, key).Ttl(0).Execute())
	expect(ok(api.GetTtl(ctx, name, key).Execute()).Ttl, int64(0))

	const headerSize = 10
	frame := must(io.ReadAll(ok(api.GetBackupPage(ctx, name).Execute())))[headerSize:]
	ok(api.EraseValue(ctx, name, key).Execute())
	expect(refusal(api.GetValue(ctx, name, key).Execute()).(node.Error).Code, node.PtrString("no_such_key"))
	expect(ok(api.RestoreFrame(ctx, name).Verify(true).Body(string(frame)).Execute()).GetMissing(), int64(1))

	ok(api.AddToCounter(ctx, name, "hits").Body("5000000000").Execute())
	ok(api.AddToCounter(ctx, name, "hits").Body("1").Execute())
	expect(ok(api.GetCounter(ctx, name, "hits").Execute()).Count, int64(5000000001))
	ok(api.EraseCounter(ctx, name, "hits").Execute())
}

func operate(api *node.DefaultAPIService, peerAddress, peerID string) {
	ok(api.Join(ctx, peerAddress).Execute())
	expect(ok(api.Reload(ctx).Execute()).NeedRestart, []string{})
	ok(api.ForgetReplica(ctx, "sessions", strings.Repeat("1", 64)).Execute())
	ok(api.AcceptLoss(ctx, "sessions").Execute())
	ok(api.Drain(ctx, "sessions").Execute())
	ok(api.CancelDrain(ctx, "sessions").Execute())
	ok(api.ForceLeave(ctx, peerID).Execute())
	ok(api.Prune(ctx, peerID).Execute())
	ok(api.Leave(ctx).Execute())
}
