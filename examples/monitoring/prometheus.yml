# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Watches all nodes of a network. Write two or more of them below, one from each site; they list the others.
# Use the port of the API, or --metrics-port if --api-bind is 127.0.0.1.
global:
  scrape_interval: 15s

rule_files:
  - alerts.yml

scrape_configs:
  - job_name: peerkit
    http_sd_configs:
      - url: http://127.0.0.1:8000/sd
    relabel_configs:
      - source_labels: [__meta_peerkit_name]
        target_label: node
