/** How long Tekil waits for its own backlog of reports before it takes a missing answer for the venue's fault. */

/** Reports that stay unread for longer are stuck, and nothing waits for them any more. */
export const MAX_BACKLOG_WAIT_MS = 300_000;

const PAUSE_MS = { first: 2_000, most: 30_000 };

/** The pause until an overdue answer is looked for again. It doubles the time since the deadline. Undefined if the wait is over. */
export function backlogPauseMs(lateMs: number): number | undefined {
  if (lateMs >= MAX_BACKLOG_WAIT_MS) return undefined;
  return Math.min(Math.max(lateMs, PAUSE_MS.first), PAUSE_MS.most);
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
  const isUnread = ({ partitions }: TopicLook): boolean =>
    look.partitions.some(({ partition, committed, lag }) => {
      const then = partitions.find((each) => each.partition === partition);
      return lag > 0n && then !== undefined && then.lag > 0n && committed < then.committed + then.lag;
    });
  return [...earlier, look].filter(isUnread).slice(0, MAX_LOOKS);
}
