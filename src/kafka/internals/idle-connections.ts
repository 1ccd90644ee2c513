/**
 * kafkajs wakes up every millisecond for each connection, to look for requests that wait. An idle process spends several
 * per cent of a core on that. Now it wakes up only if there are any. https://github.com/tulios/kafkajs/issues/1751
 */
import RequestQueue from 'kafkajs/src/network/requestQueue';

const { scheduleCheckPendingRequests } = RequestQueue.prototype;
RequestQueue.prototype.scheduleCheckPendingRequests = function () {
  if (this.pending.length > 0) scheduleCheckPendingRequests.call(this);
};
