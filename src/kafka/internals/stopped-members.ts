/**
 * A consumer that has heard of a rebalance joins again when its last fetch has ended, even if it was stopped meanwhile. After a fetch
 * from a silent broker, it gets a new member id, which its successor doesn't know and can't remove. Nobody would read its partitions
 * for a whole session. Now a stopped consumer only leaves.
 */
import Runner from 'kafkajs/src/consumer/runner';

const { stop } = Runner.prototype;
Runner.prototype.stop = function () {
  // Each run has its own `consumerGroup`.
  if (this.running) this.consumerGroup.joinAndSync = () => Promise.resolve();
  return stop.call(this);
};
