import { ORDER_TYPES, type OrderType } from './order';

/** The commands that Tekil sends to venue adapters, and the life of one attempt. See docs/venue-commands.md. */
export const VENUE_COMMANDS = ['NEW_ORDER', 'CANCEL', 'REPLACE', 'STATUS_REQUEST'] as const;

export type CommandName = (typeof VENUE_COMMANDS)[number];

/** The range of attempts for status requests that don't come from the order's workflow. Its own stay far below. */
export const FREE_STATUS_REQUESTS = [1_000_000, 1_000_000_000] as const;

/** The range for those that follow from a check of an open order. An adapter concludes nothing if the venue doesn't know that order. */
export const REQUESTS_AFTER_CHECKS = [500_000, 1_000_000] as const;

export function followsCheck(attempt: number): boolean {
  return attempt >= REQUESTS_AFTER_CHECKS[0] && attempt < REQUESTS_AFTER_CHECKS[1];
}

/** A stop order has a type of its own here, so that an adapter which doesn't know `stopPrice` can't trade it at once. */
export const VENUE_ORDER_TYPES = [...ORDER_TYPES, 'stop', 'stop_limit'] as const;

export type VenueOrderType = (typeof VENUE_ORDER_TYPES)[number];

/** The type of an order in the commands that venue adapters get. */
export function venueOrderType(order: {
  readonly type: VenueOrderType;
  readonly stopPrice?: string | undefined;
}): VenueOrderType {
  const type = ownOrderType(order.type);
  if (order.stopPrice === undefined) return type;
  return type === 'limit' ? 'stop_limit' : 'stop';
}

/** The inverse of `venueOrderType`. */
export function ownOrderType(type: VenueOrderType): OrderType {
  return type === 'limit' || type === 'stop_limit' ? 'limit' : 'market';
}

/**
 * - wanted: Kafka certainly doesn't have the command.
 * - doubtful: Kafka may have it, because an acknowledgement was lost. It is published again; venue adapters ignore
 *   duplicates.
 * - sent: Kafka has it, and the venue's answer is awaited.
 * - unsent: it is too late to send it, and Kafka certainly doesn't have it.
 * - unanswered: it may have reached the venue, but there is no answer.
 * - closed: the attempt is over.
 */
export type CommandState = 'wanted' | 'doubtful' | 'sent' | 'unsent' | 'unanswered' | 'closed';

/** `OVERDUE`: the time for sending the command, or for its answer, is over. `RECORDED`: the database knows about it. */
export type CommandEvent = 'PUBLISHED' | 'ACK_LOST' | 'OVERDUE' | 'ANSWERED' | 'RECORDED';

type Transitions = Readonly<Record<CommandEvent, CommandState>>;

/** The state machine of one attempt: (state, event) → state. */
export const COMMAND_TABLE: Readonly<Record<CommandState, Transitions>> = {
  wanted: {
    PUBLISHED: 'sent',
    ACK_LOST: 'doubtful',
    OVERDUE: 'unsent',
    // After a reset, the answer to the earlier run's command arrives before the command is sent again.
    ANSWERED: 'closed',
    RECORDED: 'wanted',
  },
  doubtful: {
    PUBLISHED: 'sent',
    ACK_LOST: 'doubtful',
    OVERDUE: 'unanswered',
    ANSWERED: 'closed',
    RECORDED: 'doubtful',
  },
  sent: {
    PUBLISHED: 'sent',
    ACK_LOST: 'sent',
    OVERDUE: 'unanswered',
    ANSWERED: 'closed',
    RECORDED: 'sent',
  },
  unsent: {
    // The last attempt to publish succeeded when the time was already over. The adapter won't act on it.
    PUBLISHED: 'unanswered',
    ACK_LOST: 'unanswered',
    OVERDUE: 'unsent',
    ANSWERED: 'closed',
    RECORDED: 'closed',
  },
  unanswered: {
    PUBLISHED: 'unanswered',
    ACK_LOST: 'unanswered',
    OVERDUE: 'unanswered',
    ANSWERED: 'closed',
    RECORDED: 'closed',
  },
  closed: {
    PUBLISHED: 'closed',
    ACK_LOST: 'closed',
    OVERDUE: 'closed',
    ANSWERED: 'closed',
    RECORDED: 'closed',
  },
};

/** The type of the failure when Kafka may have a command although it didn't acknowledge it. */
export const MAY_BE_PUBLISHED = 'CommandMayBePublished';

/** What is known about a command after an attempt to publish it. */
export type Publication = Extract<CommandEvent, 'PUBLISHED' | 'ACK_LOST' | 'OVERDUE'>;
