# Temporal's dynamic configuration for Tekil. docs/scaling.md says what each setting gives.

# order-api needs both: the first workflow task comes in the response to the start request.
system.enableEagerWorkflowStart:
  - value: true
system.enableActivityEagerExecution:
  - value: true

# How many database operations a history shard runs at the same time. With the default of 1, an order waits for the commits of
# other orders in its shard. The operations of one workflow still run one after the other.
history.shardIOConcurrency:
  - value: 8

# One partition per task queue is enough for several thousand tasks a second, and a task then never waits in a partition that no
# worker polls at the moment.
#
# The constraints are TEMPORAL_NAMESPACE and TEMPORAL_TASK_QUEUE: enter your own. If Tekil already runs on the cluster, add the
# second setting only when the first has emptied the other partitions, or their tasks are never polled. docs/scaling.md has the steps.
matching.numTaskqueueWritePartitions:
  - value: 1
    constraints: { namespace: default, taskQueueName: tekil-orders }
matching.numTaskqueueReadPartitions:
  - value: 1
    constraints: { namespace: default, taskQueueName: tekil-orders }
