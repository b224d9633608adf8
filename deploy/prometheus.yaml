# Prometheus' configuration for compose.yaml. Elsewhere, change the targets.
global:
  scrape_interval: 15s
  evaluation_interval: 15s
rule_files: [helm/paxtor/files/alerts.yaml]
scrape_configs:
  - job_name: paxtor
    static_configs:
      - targets: [voter1:4701, voter2:4701, voter3:4701]
