# Scrapes the six processes of Tekil and evaluates the rules. The targets are those of docker-compose.yml; replace them
# for other installations. Each process has a job with its name, because the rules and the dashboard group by `job`.
# docs/paging.md#set-up-paging adds Alertmanager, watchdog.yml and the label `installation`.

global:
  scrape_interval: 15s
  scrape_timeout: 10s
  evaluation_interval: 15s

rule_files:
  - alerts.yml
  - causes.yml
  - recordings.yml

scrape_configs:
  - job_name: order-api
    static_configs:
      - targets: ['order-api:9464']
  - job_name: order-worker
    static_configs:
      - targets: ['order-worker:9464']
  - job_name: fill-bridge
    static_configs:
      - targets: ['fill-bridge:9464']
  - job_name: quote-health
    static_configs:
      - targets: ['quote-health:9464']
  - job_name: console
    static_configs:
      - targets: ['console:9464']
  - job_name: simulated-venue
    static_configs:
      - targets: ['simulated-venue:9464']
  # docker-compose.fix.yml provides the file. Without it, this job has no target.
  - job_name: fix-adapter
    file_sd_configs:
      - files: [/etc/fix-adapter-target.yml]

  # The Temporal SDK serves its own metrics on TEMPORAL_METRICS_PORT of the two processes that run workflows.
  - job_name: temporal-sdk
    static_configs:
      - targets: ['order-api:9465', 'order-worker:9465']
