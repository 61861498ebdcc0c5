# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Watches the node on this machine, and every member that has a --metrics-port or an API open to other machines.
# For a cluster, list two or more of those ports below, one from each site; each names the other members.
# If the nodes have an --api-token-file, uncomment both `authorization` lines.
global:
  scrape_interval: 15s

rule_files:
  - alerts.yml

scrape_configs:
  - job_name: peerkit
    http_sd_configs:
      - url: http://127.0.0.1:8000/sd
        # authorization: { type: Bearer, credentials_file: api.token }
    # authorization: { type: Bearer, credentials_file: api.token }
    relabel_configs:
      - source_labels: [__meta_peerkit_name]
        target_label: node
