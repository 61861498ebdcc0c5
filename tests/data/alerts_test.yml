# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# For `promtool test rules`: each alert of examples/monitoring/alerts.yml fires, ends, and ignores what only looks like it.
# A series has one value per minute: '1x4' is minutes 0 to 4, '_x4' is four minutes without a value.
rule_files:
  - alerts.yml

tests:
  - name: a dead member is named until force-leave
    interval: 1m
    input_series:
      - {series: 'peerkit_node_ready{job="peerkit",instance="a",node="a"}', values: '1x40'}
      - {series: 'peerkit_node_ready{job="peerkit",instance="b",node="b"}', values: '1x40'}
      - {series: 'peerkit_node_member_state{job="peerkit",instance="a",node="a",member="c",id="c1",state="dead"}', values: '_x5 1x9 stale'}
      - {series: 'peerkit_node_member_state{job="peerkit",instance="b",node="b",member="c",id="c1",state="dead"}', values: '_x5 1x9 stale'}
      - {series: 'peerkit_node_member_state{job="peerkit",instance="a",node="a",member="c",id="c1",state="left"}', values: '_x15 1x25'}
      - {series: 'peerkit_node_member_state{job="peerkit",instance="b",node="b",member="c",id="c1",state="left"}', values: '_x15 1x25'}
    alert_rule_test:
      - alertname: PeerkitMemberDead
        eval_time: 10m
        exp_alerts:
          - exp_labels: {member: c}
            exp_annotations:
              summary: >-
                c is dead, or cut off from the other members. Run `peerkit-node explain c`. If it will not come back,
                run `peerkit-node force-leave c`.
      - alertname: PeerkitMemberDead
        eval_time: 20m
        exp_alerts: []
    promql_expr_test: # no other alert ever fires
      - expr: last_over_time(ALERTS{alertstate="firing",alertname!~"PeerkitMemberDead"}[1h])
        eval_time: 30m
        exp_samples: []

  - name: a member that only one of three nodes has declared dead raises no alert
    interval: 1m
    input_series:
      - {series: 'peerkit_node_ready{job="peerkit",instance="a",node="a"}', values: '1x40'}
      - {series: 'peerkit_node_ready{job="peerkit",instance="b",node="b"}', values: '1x40'}
      - {series: 'peerkit_node_ready{job="peerkit",instance="c",node="c"}', values: '1x40'}
      - {series: 'peerkit_node_member_state{job="peerkit",instance="a",node="a",member="d",id="d1",state="dead"}', values: '_x5 1x9 stale'}
      - {series: 'peerkit_node_members{job="peerkit",instance="a",node="a",state="dead"}', values: '0x4 1x9 0x25'}
    promql_expr_test: # no alert ever fires
      - expr: last_over_time(ALERTS{alertstate="firing"}[1h])
        eval_time: 30m
        exp_samples: []

  - name: a dead member that a node of the same name has replaced raises no alert
    interval: 1m
    input_series:
      - {series: 'peerkit_node_ready{job="peerkit",instance="a",node="a"}', values: '1x40'}
      - {series: 'peerkit_node_ready{job="peerkit",instance="b",node="b"}', values: '1x40'}
      - {series: 'peerkit_node_ready{job="peerkit",instance="c",node="c"}', values: '1x40'}
      - {series: 'peerkit_node_info{job="peerkit",instance="c",node="c",name="c",id="c2"}', values: '1x40'}
      - {series: 'peerkit_node_member_state{job="peerkit",instance="a",node="a",member="c",id="c1",state="dead"}', values: '_x5 1x9 stale'}
      - {series: 'peerkit_node_member_state{job="peerkit",instance="b",node="b",member="c",id="c1",state="dead"}', values: '_x5 1x9 stale'}
    promql_expr_test: # no alert ever fires
      - expr: last_over_time(ALERTS{alertstate="firing"}[1h])
        eval_time: 30m
        exp_samples: []

  - name: a split names the smaller side and no dead member
    interval: 1m
    input_series:
      - {series: 'peerkit_node_ready{job="peerkit",instance="a",node="a"}', values: '1x40'}
      - {series: 'peerkit_node_ready{job="peerkit",instance="b",node="b"}', values: '1x40'}
      - {series: 'peerkit_node_ready{job="peerkit",instance="c",node="c"}', values: '1x40'}
      - {series: 'peerkit_node_info{job="peerkit",instance="a",node="a",name="a",id="a1"}', values: '1x40'}
      - {series: 'peerkit_node_info{job="peerkit",instance="b",node="b",name="b",id="b1"}', values: '1x40'}
      - {series: 'peerkit_node_info{job="peerkit",instance="c",node="c",name="c",id="c1"}', values: '1x40'}
      - {series: 'peerkit_node_members{job="peerkit",instance="a",node="a",state="alive"}', values: '3x4 2x9 3x25'}
      - {series: 'peerkit_node_members{job="peerkit",instance="b",node="b",state="alive"}', values: '3x4 2x9 3x25'}
      - {series: 'peerkit_node_members{job="peerkit",instance="c",node="c",state="alive"}', values: '3x4 1x9 3x25'}
      - {series: 'peerkit_node_member_state{job="peerkit",instance="a",node="a",member="c",id="c1",state="dead"}', values: '_x5 1x9 stale'}
      - {series: 'peerkit_node_member_state{job="peerkit",instance="b",node="b",member="c",id="c1",state="dead"}', values: '_x5 1x9 stale'}
      - {series: 'peerkit_node_member_state{job="peerkit",instance="c",node="c",member="a",id="a1",state="dead"}', values: '_x5 1x9 stale'}
      - {series: 'peerkit_node_member_state{job="peerkit",instance="c",node="c",member="b",id="b1",state="dead"}', values: '_x5 1x9 stale'}
    alert_rule_test:
      - alertname: PeerkitNetworkSplit
        eval_time: 10m
        exp_alerts:
          - exp_labels: {node: c}
            exp_annotations:
              summary: >-
                The network is split: c answers Prometheus, but is cut off from at least half of the nodes. Run
                `peerkit-node status` on c.
      - alertname: PeerkitNetworkSplit
        eval_time: 20m
        exp_alerts: []
    promql_expr_test: # no other alert ever fires
      - expr: last_over_time(ALERTS{alertstate="firing",alertname!~"PeerkitNetworkSplit"}[1h])
        eval_time: 30m
        exp_samples: []

  - name: a split is found although Prometheus scrapes only two of twenty members
    interval: 1m
    input_series:
      - {series: 'peerkit_node_ready{job="peerkit",instance="a",node="a"}', values: '1x40'}
      - {series: 'peerkit_node_ready{job="peerkit",instance="b",node="b"}', values: '1x40'}
      - {series: 'peerkit_node_info{job="peerkit",instance="a",node="a",name="a",id="a1"}', values: '1x40'}
      - {series: 'peerkit_node_info{job="peerkit",instance="b",node="b",name="b",id="b1"}', values: '1x40'}
      - {series: 'peerkit_node_members{job="peerkit",instance="a",node="a",state="alive"}', values: '20x4 10x9 20x25'}
      - {series: 'peerkit_node_members{job="peerkit",instance="b",node="b",state="alive"}', values: '20x4 10x9 20x25'}
      - {series: 'peerkit_node_member_state{job="peerkit",instance="a",node="a",member="b",id="b1",state="dead"}', values: '_x5 1x9 stale'}
      - {series: 'peerkit_node_member_state{job="peerkit",instance="b",node="b",member="a",id="a1",state="dead"}', values: '_x5 1x9 stale'}
    alert_rule_test:
      - alertname: PeerkitNetworkSplit
        eval_time: 10m
        exp_alerts:
          - exp_labels: {node: a}
            exp_annotations:
              summary: >-
                The network is split: a answers Prometheus, but is cut off from at least half of the nodes. Run
                `peerkit-node status` on a.
          - exp_labels: {node: b}
            exp_annotations:
              summary: >-
                The network is split: b answers Prometheus, but is cut off from at least half of the nodes. Run
                `peerkit-node status` on b.
      - alertname: PeerkitNetworkSplit
        eval_time: 20m
        exp_alerts: []
    promql_expr_test: # no other alert ever fires
      - expr: last_over_time(ALERTS{alertstate="firing",alertname!~"PeerkitNetworkSplit"}[1h])
        eval_time: 30m
        exp_samples: []

  - name: a node that has never met the others is split from them
    interval: 1m
    input_series:
      - {series: 'peerkit_node_ready{job="peerkit",instance="a",node="a"}', values: '1x40'}
      - {series: 'peerkit_node_ready{job="peerkit",instance="b",node="b"}', values: '1x40'}
      - {series: 'peerkit_node_ready{job="peerkit",instance="c",node="c"}', values: '1x40'}
      - {series: 'peerkit_node_members{job="peerkit",instance="a",node="a",state="alive"}', values: '2x14 3x25'}
      - {series: 'peerkit_node_members{job="peerkit",instance="b",node="b",state="alive"}', values: '2x14 3x25'}
      - {series: 'peerkit_node_members{job="peerkit",instance="c",node="c",state="alive"}', values: '1x14 3x25'}
    alert_rule_test:
      - alertname: PeerkitNetworkSplit
        eval_time: 10m
        exp_alerts:
          - exp_labels: {node: c}
            exp_annotations:
              summary: >-
                The network is split: c answers Prometheus, but is cut off from at least half of the nodes. Run
                `peerkit-node status` on c.
      - alertname: PeerkitNetworkSplit
        eval_time: 20m
        exp_alerts: []
    promql_expr_test: # no other alert ever fires
      - expr: last_over_time(ALERTS{alertstate="firing",alertname!~"PeerkitNetworkSplit"}[1h])
        eval_time: 30m
        exp_samples: []

  - name: a rolling restart is not a split, although nodes disagree all the time
    interval: 1m
    input_series:
      - {series: 'peerkit_node_ready{job="peerkit",instance="a",node="a"}', values: '1x40'}
      - {series: 'peerkit_node_ready{job="peerkit",instance="b",node="b"}', values: '1x40'}
      - {series: 'peerkit_node_ready{job="peerkit",instance="c",node="c"}', values: '1x40'}
      - {series: 'peerkit_node_info{job="peerkit",instance="a",node="a",name="a",id="a1"}', values: '1x40'}
      - {series: 'peerkit_node_info{job="peerkit",instance="b",node="b",name="b",id="b1"}', values: '1x40'}
      - {series: 'peerkit_node_info{job="peerkit",instance="c",node="c",name="c",id="c1"}', values: '1x40'}
      - {series: 'peerkit_node_members{job="peerkit",instance="a",node="a",state="alive"}', values: '3x4 1 1 2 2 2 2 3x29'}
      - {series: 'peerkit_node_member_state{job="peerkit",instance="b",node="b",member="a",id="a1",state="left"}', values: '_x5 1 1 stale'}
      - {series: 'peerkit_node_member_state{job="peerkit",instance="c",node="c",member="a",id="a1",state="left"}', values: '_x5 1 1 stale'}
      - {series: 'peerkit_node_members{job="peerkit",instance="b",node="b",state="alive"}', values: '3x4 2 2 1 1 2 2 3x29'}
      - {series: 'peerkit_node_member_state{job="peerkit",instance="a",node="a",member="b",id="b1",state="left"}', values: '_x7 1 1 stale'}
      - {series: 'peerkit_node_member_state{job="peerkit",instance="c",node="c",member="b",id="b1",state="left"}', values: '_x7 1 1 stale'}
      - {series: 'peerkit_node_members{job="peerkit",instance="c",node="c",state="alive"}', values: '3x4 2 2 2 2 1 1 3x29'}
      - {series: 'peerkit_node_member_state{job="peerkit",instance="a",node="a",member="c",id="c1",state="left"}', values: '_x9 1 1 stale'}
      - {series: 'peerkit_node_member_state{job="peerkit",instance="b",node="b",member="c",id="c1",state="left"}', values: '_x9 1 1 stale'}
    promql_expr_test: # no alert ever fires
      - expr: last_over_time(ALERTS{alertstate="firing"}[1h])
        eval_time: 30m
        exp_samples: []

  - name: a wrong key is reported although /sd drops the node
    interval: 1m
    input_series:
      - {series: 'peerkit_node_ready{job="peerkit",instance="a",node="a"}', values: '1x40'}
      - {series: 'peerkit_node_ready{job="peerkit",instance="b",node="b"}', values: '1x40'}
      - {series: 'peerkit_node_members{job="peerkit",instance="a",node="a",state="alive"}', values: '3x4 2x9 3x25'}
      - {series: 'peerkit_node_members{job="peerkit",instance="b",node="b",state="alive"}', values: '3x4 2x9 3x25'}
      - {series: 'peerkit_node_member_state{job="peerkit",instance="a",node="a",member="c",id="c1",state="left"}', values: '_x5 1x9 stale'}
      - {series: 'peerkit_node_member_state{job="peerkit",instance="b",node="b",member="c",id="c1",state="left"}', values: '_x5 1x9 stale'}
      - {series: 'peerkit_node_peer_problem{job="peerkit",instance="a",node="a",peer="192.0.2.3:9000",cause="network_key"}', values: '_x5 1x9 stale'}
      - {series: 'peerkit_node_peer_problem{job="peerkit",instance="b",node="b",peer="192.0.2.3:9000",cause="network_key"}', values: '_x5 1x9 stale'}
    alert_rule_test:
      - alertname: PeerkitWrongKey
        eval_time: 10m
        exp_alerts:
          - exp_labels: {peer: '192.0.2.3:9000'}
            exp_annotations:
              summary: >-
                The node at 192.0.2.3:9000 uses another network key or network name. Run `peerkit-node status` there.
      - alertname: PeerkitWrongKey
        eval_time: 20m
        exp_alerts: []
    promql_expr_test: # no other alert ever fires
      - expr: last_over_time(ALERTS{alertstate="firing",alertname!~"PeerkitWrongKey"}[1h])
        eval_time: 30m
        exp_samples: []

  - name: a node with a wrong key does not accuse the others
    interval: 1m
    input_series:
      - {series: 'peerkit_node_ready{job="peerkit",instance="a",node="a"}', values: '1x40'}
      - {series: 'peerkit_node_ready{job="peerkit",instance="b",node="b"}', values: '1x40'}
      - {series: 'peerkit_node_ready{job="peerkit",instance="c",node="c"}', values: '1x4 0x9 1x25'}
      - {series: 'peerkit_node_info{job="peerkit",instance="a",node="a",name="a",id="a1"}', values: '1x40'}
      - {series: 'peerkit_node_info{job="peerkit",instance="b",node="b",name="b",id="b1"}', values: '1x40'}
      - {series: 'peerkit_node_info{job="peerkit",instance="c",node="c",name="c",id="c1"}', values: '1x40'}
      - {series: 'peerkit_node_members{job="peerkit",instance="a",node="a",state="alive"}', values: '3x4 2x9 3x25'}
      - {series: 'peerkit_node_members{job="peerkit",instance="b",node="b",state="alive"}', values: '3x4 2x9 3x25'}
      - {series: 'peerkit_node_members{job="peerkit",instance="c",node="c",state="alive"}', values: '3x4 1x9 3x25'}
      - {series: 'peerkit_node_member_state{job="peerkit",instance="a",node="a",member="c",id="c1",state="dead"}', values: '_x5 1x9 stale'}
      - {series: 'peerkit_node_member_state{job="peerkit",instance="b",node="b",member="c",id="c1",state="dead"}', values: '_x5 1x9 stale'}
      - {series: 'peerkit_node_member_state{job="peerkit",instance="c",node="c",member="a",id="a1",state="dead"}', values: '_x5 1x9 stale'}
      - {series: 'peerkit_node_member_state{job="peerkit",instance="c",node="c",member="b",id="b1",state="dead"}', values: '_x5 1x9 stale'}
      - {series: 'peerkit_node_peer_problem{job="peerkit",instance="a",node="a",peer="192.0.2.3:9000",cause="network_key"}', values: '_x5 1x9 stale'}
      - {series: 'peerkit_node_peer_problem{job="peerkit",instance="c",node="c",peer="192.0.2.1:9000",cause="network_key"}', values: '_x5 1x9 stale'}
    alert_rule_test:
      - alertname: PeerkitWrongKey
        eval_time: 10m
        exp_alerts:
          - exp_labels: {peer: '192.0.2.3:9000'}
            exp_annotations:
              summary: >-
                The node at 192.0.2.3:9000 uses another network key or network name. Run `peerkit-node status` there.
      - alertname: PeerkitWrongKey
        eval_time: 20m
        exp_alerts: []
      - alertname: PeerkitNodeNotReady
        eval_time: 10m
        exp_alerts:
          - exp_labels: {node: c}
            exp_annotations:
              summary: >-
                c cannot join the other nodes, or is still syncing its maps. Run `peerkit-node status` on c to see why.
      - alertname: PeerkitNodeNotReady
        eval_time: 20m
        exp_alerts: []
    promql_expr_test: # no other alert ever fires
      - expr: last_over_time(ALERTS{alertstate="firing",alertname!~"PeerkitWrongKey|PeerkitNodeNotReady"}[1h])
        eval_time: 30m
        exp_samples: []

  - name: a node with a wrong key does not accuse the others if it is the only source of /sd
    interval: 1m
    input_series:
      - {series: 'peerkit_node_ready{job="peerkit",instance="c",node="c"}', values: '1x40'}
      - {series: 'peerkit_node_info{job="peerkit",instance="c",node="c",name="c",id="c1"}', values: '1x40'}
      - {series: 'peerkit_node_members{job="peerkit",instance="c",node="c",state="alive"}', values: '3x4 1x9 3x25'}
      - {series: 'peerkit_node_member_state{job="peerkit",instance="c",node="c",member="a",id="a1",state="dead"}', values: '_x5 1x9 stale'}
      - {series: 'peerkit_node_member_state{job="peerkit",instance="c",node="c",member="b",id="b1",state="dead"}', values: '_x5 1x9 stale'}
      - {series: 'peerkit_node_peer_problem{job="peerkit",instance="c",node="c",peer="192.0.2.1:9000",cause="network_key"}', values: '_x5 1x9 stale'}
      - {series: 'peerkit_node_members{job="peerkit",instance="c",node="c",state="dead"}', values: '0x4 2x9 0x25'}
    alert_rule_test:
      - alertname: PeerkitNodeNotReady
        eval_time: 10m
        exp_alerts:
          - exp_labels: {node: c}
            exp_annotations:
              summary: >-
                c cannot join the other nodes, or is still syncing its maps. Run `peerkit-node status` on c to see why.
      - alertname: PeerkitNodeNotReady
        eval_time: 20m
        exp_alerts: []
    promql_expr_test: # no other alert ever fires
      - expr: last_over_time(ALERTS{alertstate="firing",alertname!~"PeerkitNodeNotReady"}[1h])
        eval_time: 30m
        exp_samples: []

  - name: a node that is alone because its peer is off is ready, and no key is wrong
    interval: 1m
    input_series:
      - {series: 'peerkit_node_ready{job="peerkit",instance="a",node="a"}', values: '1x40'}
      - {series: 'peerkit_node_members{job="peerkit",instance="a",node="a",state="alive"}', values: '1x40'}
      - {series: 'peerkit_node_peer_problem{job="peerkit",instance="a",node="a",peer="192.0.2.3:9000",cause="connection"}', values: '_x5 1x9 stale'}
    promql_expr_test: # no alert ever fires
      - expr: last_over_time(ALERTS{alertstate="firing"}[1h])
        eval_time: 30m
        exp_samples: []

  - name: a critical service is named with its node; a warning or a short failure is not
    interval: 1m
    input_series:
      - {series: 'peerkit_node_service_health{job="peerkit",instance="a",node="a",service="web",port="80",health="critical"}', values: '_x5 1x9 stale'}
      - {series: 'peerkit_node_service_health{job="peerkit",instance="b",node="b",service="web",port="80",health="warning"}', values: '_x5 1x9 stale'}
      - {series: 'peerkit_node_service_health{job="peerkit",instance="c",node="c",service="web",port="80",health="critical"}', values: '_x5 1 stale'}
    alert_rule_test:
      - alertname: PeerkitServiceCritical
        eval_time: 10m
        exp_alerts:
          - exp_labels: {node: a, service: web}
            exp_annotations:
              summary: >-
                web on a is critical. Run `peerkit-node services web` on a.
      - alertname: PeerkitServiceCritical
        eval_time: 20m
        exp_alerts: []
    promql_expr_test: # no other alert ever fires
      - expr: last_over_time(ALERTS{alertstate="firing",alertname!~"PeerkitServiceCritical"}[1h])
        eval_time: 30m
        exp_samples: []

  - name: a live member that does not answer Prometheus is unreachable
    interval: 1m
    input_series:
      - {series: 'peerkit_node_members{job="peerkit",instance="a",node="a",state="alive"}', values: '2x40'}
      - {series: 'up{job="peerkit",instance="a",node="a"}', values: '1x40'}
      - {series: 'up{job="peerkit",instance="b",node="b"}', values: '1x4 0x9 1x25'}
    alert_rule_test:
      - alertname: PeerkitNodeUnreachable
        eval_time: 10m
        exp_alerts:
          - exp_labels: {job: peerkit, instance: b, node: b}
            exp_annotations:
              summary: >-
                b does not answer Prometheus at b. Run `peerkit-node explain b`. If it is alive, check the firewall.
      - alertname: PeerkitNodeUnreachable
        eval_time: 20m
        exp_alerts: []
    promql_expr_test: # no other alert ever fires
      - expr: last_over_time(ALERTS{alertstate="firing",alertname!~"PeerkitNodeUnreachable"}[1h])
        eval_time: 30m
        exp_samples: []

  - name: a node is unreachable if no node answers
    interval: 1m
    input_series:
      - {series: 'up{job="peerkit",instance="a",node="a"}', values: '1x4 0x9 1x25'}
    alert_rule_test:
      - alertname: PeerkitNodeUnreachable
        eval_time: 10m
        exp_alerts:
          - exp_labels: {job: peerkit, instance: a, node: a}
            exp_annotations:
              summary: >-
                a does not answer Prometheus at a. Run `peerkit-node explain a`. If it is alive, check the firewall.
      - alertname: PeerkitNodeUnreachable
        eval_time: 20m
        exp_alerts: []
    promql_expr_test: # no other alert ever fires
      - expr: last_over_time(ALERTS{alertstate="firing",alertname!~"PeerkitNodeUnreachable"}[1h])
        eval_time: 30m
        exp_samples: []

  - name: a node that left raises no alert, although Prometheus still scrapes it
    interval: 1m
    input_series:
      - {series: 'peerkit_node_ready{job="peerkit",instance="a",node="a"}', values: '1x40'}
      - {series: 'peerkit_node_members{job="peerkit",instance="a",node="a",state="alive"}', values: '2x4 1x35'}
      - {series: 'peerkit_node_member_state{job="peerkit",instance="a",node="a",member="b",id="b1",state="left"}', values: '_x5 1x35'}
      - {series: 'up{job="peerkit",instance="a",node="a"}', values: '1x40'}
      - {series: 'up{job="peerkit",instance="b",node="b"}', values: '1x4 0x35'}
    promql_expr_test: # no alert ever fires
      - expr: last_over_time(ALERTS{alertstate="firing"}[1h])
        eval_time: 30m
        exp_samples: []

  - name: four restarts are a loop, also with gaps; three are not, nor those of another program
    interval: 1m
    input_series:
      - {series: 'process_start_time_seconds{job="peerkit",instance="a",node="a"}', values: '0 60 stale 180 _ 300 360x34'}
      - {series: 'process_start_time_seconds{job="peerkit",instance="b",node="b"}', values: '0 60 120 180x37'}
      - {series: 'process_start_time_seconds{job="other",node="c"}', values: '0+60x40'}
    alert_rule_test:
      - alertname: PeerkitRestartLoop
        eval_time: 10m
        exp_alerts:
          - exp_labels: {node: a}
            exp_annotations:
              summary: >-
                a restarted at least 4 times in 15 minutes. Read its log, and run `peerkit-node explain a`.
      - alertname: PeerkitRestartLoop
        eval_time: 20m
        exp_alerts: []
    promql_expr_test: # no other alert ever fires
      - expr: last_over_time(ALERTS{alertstate="firing",alertname!~"PeerkitRestartLoop"}[1h])
        eval_time: 30m
        exp_samples: []

  - name: members that die again and again come and go
    interval: 1m
    input_series:
      - {series: 'peerkit_node_events_total{job="peerkit",instance="a",node="a",kind="dead"}', values: '0+1x7 7x32'}
      - {series: 'peerkit_node_events_total{job="peerkit",instance="b",node="b",kind="dead"}', values: '0+1x6 6x33'}
    alert_rule_test:
      - alertname: PeerkitMembersComeAndGo
        eval_time: 10m
        exp_alerts:
          - exp_labels: {}
            exp_annotations:
              summary: >-
                Members were declared dead at least 6 times in 15 minutes. Nodes crash, hosts are overloaded, or the
                network loses packets. Run `peerkit-node monitor` to see which members.
      - alertname: PeerkitMembersComeAndGo
        eval_time: 20m
        exp_alerts: []
    promql_expr_test: # no other alert ever fires
      - expr: last_over_time(ALERTS{alertstate="firing",alertname!~"PeerkitMembersComeAndGo"}[1h])
        eval_time: 30m
        exp_samples: []

  - name: one outage of ten members, or one node that often loses all others, is not coming and going
    interval: 1m
    input_series:
      - {series: 'peerkit_node_events_total{job="peerkit",instance="a",node="a",kind="dead"}', values: '0x4 10x35'}
      - {series: 'peerkit_node_events_total{job="peerkit",instance="b",node="b",kind="dead"}', values: '0x4 10x35'}
      - {series: 'peerkit_node_events_total{job="peerkit",instance="c",node="c",kind="dead"}', values: '0+19x40'}
    promql_expr_test: # no alert ever fires
      - expr: last_over_time(ALERTS{alertstate="firing"}[1h])
        eval_time: 30m
        exp_samples: []

  - name: four pauses are reported as a whole number; three are not reported
    interval: 1m
    input_series:
      - {series: 'peerkit_node_pauses_total{job="peerkit",instance="a",node="a"}', values: '0x15 1+1x3 4x30'}
      - {series: 'peerkit_node_pauses_total{job="peerkit",instance="b",node="b"}', values: '0x15 1+1x2 3x30'}
    alert_rule_test:
      - alertname: PeerkitNodeStandsStill
        eval_time: 20m
        exp_alerts:
          - exp_labels: {job: peerkit, instance: a, node: a}
            exp_annotations:
              summary: >-
                a was suspended 4 times in 15 minutes. Its host is short of processor time or memory. Run `top` and
                `peerkit-node status` on a.
      - alertname: PeerkitNodeStandsStill
        eval_time: 40m
        exp_alerts: []
    promql_expr_test: # no other alert ever fires
      - expr: last_over_time(ALERTS{alertstate="firing",alertname!~"PeerkitNodeStandsStill"}[1h])
        eval_time: 30m
        exp_samples: []

  - name: ten minutes of overload are reported; a short overload is not
    interval: 1m
    input_series:
      - {series: 'peerkit_node_load_factor{job="peerkit",instance="a",node="a"}', values: '1x4 2x4 8x4 1x25'}
      - {series: 'peerkit_node_load_factor{job="peerkit",instance="b",node="b"}', values: '1x9 16x2 1x27'}
    alert_rule_test:
      - alertname: PeerkitNodeOverloaded
        eval_time: 12m
        exp_alerts:
          - exp_labels: {node: a}
            exp_annotations:
              summary: a is overloaded, and detects failures more slowly. Run `top` and `peerkit-node status` on a.
      - alertname: PeerkitNodeOverloaded
        eval_time: 20m
        exp_alerts: []

  - name: a store that fails for ten minutes is reported; a short failure is not
    interval: 1m
    input_series:
      - {series: 'peerkit_node_store_failing{job="peerkit",instance="a",node="a"}', values: '0x4 1x9 0x25'}
      - {series: 'peerkit_node_store_failing{job="peerkit",instance="b",node="b"}', values: '0x4 1x2 0x32'}
    alert_rule_test:
      - alertname: PeerkitStoreFails
        eval_time: 12m
        exp_alerts:
          - exp_labels: {job: peerkit, instance: a, node: a}
            exp_annotations:
              summary: >-
                a cannot store its state. Run `peerkit-node status` on a to see why.
      - alertname: PeerkitStoreFails
        eval_time: 20m
        exp_alerts: []
    promql_expr_test: # no other alert ever fires
      - expr: last_over_time(ALERTS{alertstate="firing",alertname!~"PeerkitStoreFails"}[1h])
        eval_time: 30m
        exp_samples: []

  - name: each problem of a map is reported while it lasts
    interval: 1m
    input_series:
      - {series: 'peerkit_node_map_unavailable_partitions{job="peerkit",instance="a",node="a",map="m"}', values: '0x1 7x23 0x35'}
      - {series: 'peerkit_node_map_lost_partitions_total{job="peerkit",instance="a",node="a",map="m"}', values: '0x14 7x45'}
      - {series: 'peerkit_node_map_under_replicated_partitions{job="peerkit",instance="a",node="a",map="m"}', values: '0x1 7x23 0x35'}
      - {series: 'peerkit_node_map_full{job="peerkit",instance="a",node="a",map="m"}', values: '0x1 1x23 0x35'}
      - {series: 'peerkit_node_map_disk_failing{job="peerkit",instance="a",node="a",map="m"}', values: '0x1 1x23 0x35'}
      - {series: 'peerkit_node_map_options_differ{job="peerkit",instance="a",node="a",map="m"}', values: '0x1 1x23 0x35'}
    alert_rule_test:
      - alertname: PeerkitMapUnavailable
        eval_time: 20m
        exp_alerts:
          - exp_labels: {map: m}
            exp_annotations:
              summary: >-
                7 partitions of the map m have no replica within reach. Run `peerkit-node status` to see which nodes
                to start. If they are gone for good, use accept-loss.
      - alertname: PeerkitMapLostData
        eval_time: 20m
        exp_alerts:
          - exp_labels: {map: m}
            exp_annotations:
              summary: >-
                The map m has lost partitions, and continues without their keys. Run `peerkit-node status`, then start
                the nodes that had them or restore a backup.
      - alertname: PeerkitMapUnderReplicated
        eval_time: 20m
        exp_alerts:
          - exp_labels: {map: m}
            exp_annotations:
              summary: >-
                The map m has fewer replicas than its replication factor. Run `peerkit-node status` to see which nodes
                are missing.
      - alertname: PeerkitMapFull
        eval_time: 20m
        exp_alerts:
          - exp_labels: {node: a, map: m}
            exp_annotations:
              summary: >-
                The map m is full on a. Run `peerkit-node status` there, then erase keys, raise --map-size or use
                --map-evict.
      - alertname: PeerkitMapDiskFails
        eval_time: 20m
        exp_alerts:
          - exp_labels: {node: a, map: m}
            exp_annotations:
              summary: >-
                a cannot store the map m. Run `peerkit-node status` there to see why.
      - alertname: PeerkitMapOptionsDiffer
        eval_time: 20m
        exp_alerts:
          - exp_labels: {map: m}
            exp_annotations:
              summary: >-
                Nodes have opened the map m with different options. Run `peerkit-node status` to see which.
    promql_expr_test:
      - expr: ALERTS
        eval_time: 50m
        exp_samples: []
