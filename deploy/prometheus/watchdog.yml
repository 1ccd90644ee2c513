# An alert that always fires, for a service that pages when it stops arriving. Add this file to `rule_files` only once
# Alertmanager routes it there, as deploy/alertmanager/alertmanager.yml does.

groups:
  - name: watchdog
    rules:
      - alert: Watchdog
        expr: vector(1)
        labels: { severity: none }
        annotations:
          summary: Prometheus and Alertmanager work
          action: If this alert stops arriving, check both; until then, nobody is paged.
          runbook: docs/paging.md#set-up-paging
