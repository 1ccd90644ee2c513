# Metrics that are computed from others. The autoscaler of fill-bridge reads them (deploy/kubernetes/fill-bridge.yaml).

groups:
  - name: scaling
    rules:
      # Every process reports the lag of all partitions.
      - record: tekil_fill_bridge_total_lag_messages
        expr: sum by (installation) (max by (installation, partition) (tekil_fill_bridge_lag_messages))
