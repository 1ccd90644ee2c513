/**
 * If a partition no longer has a group's committed offset, kafkajs overwrites it and tells nobody. That offset was the only evidence
 * of messages that were deleted unread. Now a group can look at it first.
 */
import OffsetManager from 'kafkajs/src/consumer/offsetManager';

type Listener = (partition: number) => Promise<void>;

const listeners = new Map<string, Listener>();

/** Sets the group's listener in this process. If it throws, the offset stays, and the next fetch calls it again. */
export function beforeOffsetReset(groupId: string, listener: Listener): void {
  listeners.set(groupId, listener);
}

const { setDefaultOffset } = OffsetManager.prototype;
OffsetManager.prototype.setDefaultOffset = async function (target) {
  await listeners.get(this.groupId)?.(target.partition);
  await setDefaultOffset.call(this, target);
};
