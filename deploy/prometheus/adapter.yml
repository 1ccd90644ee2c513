# The configuration of prometheus-adapter for the autoscalers in deploy/kubernetes. Prometheus must scrape Temporal's matching
# service and load recordings.yml. Neither metric carries the pods' namespace: Temporal's label "namespace" names its own.

externalRules:
  - seriesQuery: approximate_backlog_count
    metricsQuery: sum by (taskqueue) (<<.Series>>{<<.LabelMatchers>>})
    resources:
      namespaced: false
  - seriesQuery: tekil_fill_bridge_total_lag_messages
    metricsQuery: max(<<.Series>>{<<.LabelMatchers>>})
    resources:
      namespaced: false
