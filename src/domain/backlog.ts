/** How long Tekil waits for its own backlog of reports before it takes a missing answer for the venue's fault. */

/** Reports that stay unread for longer are stuck, and nothing waits for them any more. */
export const MAX_BACKLOG_WAIT_MS = 300_000;

/** Each look costs a workflow task, so shorter pauses would add work just when Tekil is behind. */
const PAUSE_MS = 30_000;

/** The pause until an overdue answer is looked for again. Undefined if the wait is over. */
export function backlogPauseMs(lateMs: number): number | undefined {
  return lateMs < MAX_BACKLOG_WAIT_MS ? PAUSE_MS : undefined;
}

/** The offsets of a topic at one time, by partition. */
export interface TopicLook {
  readonly atMs: number;
  readonly partitions: readonly {
    readonly partition: number;
    readonly committed: bigint;
    readonly lag: bigint;
  }[];
}

/** Enough for `MAX_BACKLOG_WAIT_MS`. */
const MAX_LOOKS = 300;

/** Adds a look at a topic, and keeps those whose messages aren't all read yet. The first one says how old the backlog is. */
export function unreadLooks(earlier: readonly TopicLook[], look: TopicLook): TopicLook[] {
  return [...earlier, look].filter((then) => countUnread(then, look) > 0).slice(0, MAX_LOOKS);
}

/** Counts the partitions in which a message from an earlier look is still unread. */
function countUnread({ partitions }: TopicLook, look: TopicLook): number {
  return look.partitions.filter(({ partition, committed, lag }) => {
    const then = partitions.find((each) => each.partition === partition);
    return lag > 0n && then !== undefined && then.lag > 0n && committed < then.committed + then.lag;
  }).length;
}

/**
 * For how long most partitions have had messages that are still unread. A single one may only have a stuck order. It is infinite if they
 * are older than all looks.
 * @param pauseMs the usual time between two looks, which a consumer that keeps up may lag
 */
export function unreadForMs(looks: readonly TopicLook[], pauseMs: number): number {
  const last = looks.at(-1);
  if (last === undefined) return Infinity;
  const first = looks.findIndex((then) => 2 * countUnread(then, last) > last.partitions.length);
  if (first === -1) return 0;
  return Math.max(0, last.atMs - (looks[first - 1]?.atMs ?? -Infinity) - pauseMs);
}

/** Booking is behind if reports of this many accounts wait. Fewer may be stuck orders. */
export const MIN_LATE_ACCOUNTS = 10;

/** A partition that is read on without some orders. Its committed offset stays at the first of them. */
export interface Bypass {
  /** The first offset that wasn't read yet. */
  readonly end: bigint;
  readonly accountIds: readonly string[];
}

/** Counts the messages of a few stuck orders as read, because they delay no other report. */
export function withoutStuckOrders(
  partitions: TopicLook['partitions'],
  bypasses: ReadonlyMap<number, Bypass>,
): TopicLook['partitions'] {
  const accounts = new Set([...bypasses.values()].flatMap(({ accountIds }) => accountIds));
  if (accounts.size >= MIN_LATE_ACCOUNTS) return partitions;
  return partitions.map(({ partition, committed, lag }) => {
    const end = bypasses.get(partition)?.end ?? committed;
    const unread = committed + lag - end;
    return { partition, committed: end, lag: unread > 0n ? unread : 0n };
  });
}
