# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Alerts for one network, which Prometheus scrapes as the job "peerkit". GET /sd lists only members that are alive or
# suspected, so the remaining nodes have to report a member that died or has a wrong key.
groups:
  - name: peerkit
    rules:
      # The nodes whose reports about others count. A node with a wrong key is left out: it has lost all other members,
      # and reports that their keys are wrong.
      - record: peerkit:reporter
        expr: |
          peerkit_node_ready{job="peerkit"} == 1
            unless on(instance) (
              peerkit_node_members{state="alive"} == 1
                and on(instance) peerkit_node_peer_problem{cause=~"network_key|network_name|rejected"})

      # Most nodes have to agree. A member is not reported while a node of that name answers Prometheus: that node has
      # replaced it, or another alert applies.
      - alert: PeerkitMemberDead
        expr: |
          count by (member) (
            group by (member, instance) (peerkit_node_member_state{state="dead"}) and on(instance) peerkit:reporter
          ) > scalar(count(peerkit:reporter)) / 2
            unless on(member) label_replace(peerkit_node_info{job="peerkit"}, "member", "$1", "name", "(.*)")
        for: 1m
        annotations:
          summary: >-
            {{ $labels.member }} is dead, or cut off from the other members. Run
            `peerkit-node explain {{ $labels.member }}`. If it will not come back, run
            `peerkit-node force-leave {{ $labels.member }}`.

      # One alert for each node of the smaller side: at least half of the nodes have lost it, or it sees at most half of
      # them. Each node has its own timer, so a rolling restart raises none. Prometheus needs a source of /sd on each
      # side; otherwise it loses the other side too, and PeerkitMemberDead fires.
      - alert: PeerkitNetworkSplit
        expr: |
          group by (node) (
            (
              peerkit_node_info and on(id)
                count by (id) (peerkit_node_member_state{state=~"dead|left"} and on(instance) peerkit:reporter)
                  >= scalar(count(peerkit:reporter)) / 2
              or peerkit_node_members{state="alive"} <= scalar(count(peerkit:reporter)) / 2
            ) and on(instance) peerkit:reporter
          )
        for: 2m
        annotations:
          summary: >-
            The network is split: {{ $labels.node }} answers Prometheus, but is cut off from at least half of the nodes.
            Run `peerkit-node status` on {{ $labels.node }}.

      - alert: PeerkitNodeNotReady
        expr: group by (node) (peerkit_node_ready{job="peerkit"} unless on(instance) peerkit:reporter)
        for: 1m
        annotations:
          summary: >-
            {{ $labels.node }} cannot join the other nodes, or is still syncing its maps. Run `peerkit-node status` on
            {{ $labels.node }} to see why.

      # The nodes of the largest group report the address. They remember the problem for up to 5 minutes after it ends.
      - alert: PeerkitWrongKey
        expr: |
          group by (peer) (
            peerkit_node_peer_problem{cause=~"network_key|network_name"}
              and on(instance) peerkit:reporter
              and on(instance) peerkit_node_members{state="alive"} == scalar(max(peerkit_node_members{state="alive"}))
          )
        for: 1m
        annotations:
          summary: >-
            The node at {{ $labels.peer }} uses another network key or network name. Run `peerkit-node status` there.

      - alert: PeerkitServiceCritical
        expr: group by (node, service) (peerkit_node_service_health{health="critical"})
        for: 1m
        annotations:
          summary: >-
            {{ $labels.service }} on {{ $labels.node }} is critical. Run `peerkit-node services {{ $labels.service }}`
            on {{ $labels.node }}.

      # If a source of /sd has left, Prometheus keeps its last list, with nodes that have left since. So this fires only
      # while more members are alive than answer.
      - alert: PeerkitNodeUnreachable
        expr: |
          up{job="peerkit"} == 0
            unless on() count(up{job="peerkit"} == 1) >= max(peerkit_node_members{state="alive"})
        for: 1m
        annotations:
          summary: >-
            {{ $labels.node }} does not answer Prometheus at {{ $labels.instance }}. Run
            `peerkit-node explain {{ $labels.node }}`. If it is alive, check the firewall.

      - alert: PeerkitRestartLoop
        expr: max by (node) (changes(process_start_time_seconds{job="peerkit"}[15m])) > 3
        annotations:
          summary: >-
            {{ $labels.node }} restarted at least {{ $value }} times in 15 minutes. Read its log, and run
            `peerkit-node explain {{ $labels.node }}`.

      # Deaths between two scrapes count once, so a single outage of many members is not enough. The median ignores a
      # node that loses all others again and again.
      - alert: PeerkitMembersComeAndGo
        expr: floor(quantile(0.5, changes(peerkit_node_events_total{kind="dead"}[15m]))) > 5
        annotations:
          summary: >-
            Members were declared dead at least {{ $value }} times in 15 minutes. Nodes crash, hosts are overloaded, or
            the network loses packets. Run `peerkit-node monitor` to see which members.

      - alert: PeerkitNodeStandsStill
        expr: round(increase(peerkit_node_pauses_total[15m])) > 3
        annotations:
          summary: >-
            {{ $labels.node }} was suspended {{ $value }} times in 15 minutes. Its host is short of processor time or
            memory. Run `top` and `peerkit-node status` on {{ $labels.node }}.

      - alert: PeerkitNodeOverloaded
        expr: group by (node) (peerkit_node_load_factor > 1)
        for: 5m
        annotations:
          summary: >-
            {{ $labels.node }} is overloaded, and detects failures more slowly. Run `top` and `peerkit-node status` on
            {{ $labels.node }}.

      - alert: PeerkitStoreFails
        expr: peerkit_node_store_failing == 1
        for: 5m
        annotations:
          summary: >-
            {{ $labels.node }} cannot store its state. Run `peerkit-node status` on {{ $labels.node }} to see why.

      - alert: PeerkitMapUnavailable
        expr: sum by (map) (peerkit_node_map_unavailable_partitions) > 0
        for: 30s
        annotations:
          summary: >-
            {{ $value }} partitions of the map {{ $labels.map }} have no replica within reach. Run
            `peerkit-node status` to see which nodes to start. If they are gone for good, use accept-loss.

      - alert: PeerkitMapLostData
        expr: group by (map) (increase(peerkit_node_map_lost_partitions_total[15m]) > 0)
        annotations:
          summary: >-
            The map {{ $labels.map }} has lost partitions, and continues without their keys. Run
            `peerkit-node status`, then start the nodes that had them or restore a backup.

      - alert: PeerkitMapUnderReplicated
        expr: group by (map) (peerkit_node_map_under_replicated_partitions > 0)
        for: 5m
        annotations:
          summary: >-
            The map {{ $labels.map }} has fewer replicas than its replication factor. Run `peerkit-node status` to see
            which nodes are missing.

      - alert: PeerkitMapFull
        expr: group by (node, map) (peerkit_node_map_full == 1)
        for: 1m
        annotations:
          summary: >-
            The map {{ $labels.map }} is full on {{ $labels.node }}. Run `peerkit-node status` there, then erase keys,
            raise --map-size or use --map-evict.

      - alert: PeerkitMapDiskFails
        expr: group by (node, map) (peerkit_node_map_disk_failing == 1)
        for: 1m
        annotations:
          summary: >-
            {{ $labels.node }} cannot store the map {{ $labels.map }}. Run `peerkit-node status` there to see why.

      - alert: PeerkitMapOptionsDiffer
        expr: group by (map) (peerkit_node_map_options_differ == 1)
        for: 10m
        annotations:
          summary: >-
            Nodes have opened the map {{ $labels.map }} with different options. Run `peerkit-node status` to see
            which.
