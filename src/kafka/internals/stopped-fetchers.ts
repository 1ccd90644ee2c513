/**
 * kafkajs starts new fetchers when a broker leaves the cluster, even if the consumer was stopped while it waited for the old ones. They
 * would fetch nothing in an endless loop of promises, which blocks the whole process. Now they end.
 */
import Runner from 'kafkajs/src/consumer/runner';

const { fetch: fetchBatches } = Runner.prototype;
Runner.prototype.fetch = function (brokerId) {
  if (!this.running) void this.fetchManager.stop();
  return fetchBatches.call(this, brokerId);
};
