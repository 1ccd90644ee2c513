import type { Activities } from '../../activities';
import type {
  AcceptOrderResult,
  ApplyExecutionsCommand,
  GivenUpCommand,
} from '../../src/contracts/order-messages';
import type { VenueCommand } from '../../src/contracts/venue-command';
import { decimal, decimalText } from '../../src/domain/decimal';
import { isTerminal, type OrderStatus } from '../../src/domain/order';

export const ACCEPTED_UNSENT: AcceptOrderResult = {
  outcome: 'accepted',
  status: 'PENDING_NEW',
  parkedExecutions: false,
};

export const REFUSED: AcceptOrderResult = {
  outcome: 'refused',
  status: 'REFUSED',
  code: 'STALE_QUOTE',
  parkedExecutions: false,
};

/** The calls of the activities, in order. */
export interface Recorded {
  /** The request ids of `acceptOrder`. */
  readonly accepted: string[];
  readonly commands: VenueCommand['command'][];
  /** The attempt number of each CANCEL command. */
  readonly cancelAttempts: number[];
  /** All commands except NEW_ORDER with all their fields. */
  readonly sent: VenueCommand[];
  readonly batches: ApplyExecutionsCommand[];
  /** The ids of the applied executions, without duplicates. */
  readonly executionIds: string[];
  /** The commands that got no answer or were never sent. */
  readonly givenUp: GivenUpCommand[];
}

export interface RecordingOptions {
  /** The order is filled when its fills reach this quantity. */
  readonly quantity?: string;
  /** Replaces some of the activities; it gets the original ones. */
  readonly override?: (activities: Activities) => Partial<Activities>;
}

const TERMINAL_EXECUTIONS: Readonly<Partial<Record<string, OrderStatus>>> = {
  CANCELLED: 'CANCELLED',
  REJECTED: 'REJECTED',
  EXPIRED: 'EXPIRED',
};

/**
 * Activities that keep one order in memory and record their calls. They replace the database in tests of the workflow
 * itself: its steps, timers and queue.
 */
export function recordingActivities({ quantity = '10', override }: RecordingOptions = {}): {
  readonly activities: Activities;
  readonly recorded: Recorded;
} {
  const recorded: Recorded = {
    accepted: [],
    commands: [],
    cancelAttempts: [],
    sent: [],
    batches: [],
    executionIds: [],
    givenUp: [],
  };
  let status: OrderStatus = 'PENDING_NEW';
  let filled = decimal('0');
  let cancel = { attempt: 0, isPending: false };
  let replacements = 0;
  const seen = new Set<string>();
  const activities: Activities = {
    acceptOrder: (command) => {
      recorded.accepted.push(command.requestId);
      recorded.commands.push('NEW_ORDER');
      return Promise.resolve({ ...ACCEPTED_UNSENT, status, publication: 'PUBLISHED' });
    },
    sendToVenue: (command) => {
      recorded.commands.push(command.command);
      recorded.sent.push(command);
      if (command.command === 'CANCEL') recorded.cancelAttempts.push(command.attempt);
      return Promise.resolve('PUBLISHED');
    },
    applyExecutions: (command) => {
      recorded.batches.push(command);
      for (const execution of command.executions) {
        // A failed workflow task runs again, including its local activities.
        if (seen.has(execution.executionId)) continue;
        seen.add(execution.executionId);
        recorded.executionIds.push(execution.executionId);
        if (execution.type === 'CANCEL_REJECTED' && execution.attempt === cancel.attempt) {
          cancel = { ...cancel, isPending: false };
        }
        if (execution.type === 'NEW' && status !== 'PARTIALLY_FILLED') status = 'NEW';
        status = TERMINAL_EXECUTIONS[execution.type] ?? status;
        if (execution.quantity === undefined) continue;
        filled = filled.plus(execution.quantity);
        status = filled.gte(quantity) ? 'FILLED' : 'PARTIALLY_FILLED';
      }
      const cumulativeQuantity = decimalText(filled);
      return Promise.resolve({
        orderExists: true,
        status,
        cumulativeQuantity,
        batchSize: command.executions.length,
      });
    },
    requestCancel: ({ attempt }) => {
      if (attempt > cancel.attempt) cancel = { attempt, isPending: true };
      return Promise.resolve({ status, ...cancel });
    },
    requestReplacement: ({ quantity: total, limitPrice }) => {
      replacements += 1;
      const terms = {
        ...(total === undefined ? {} : { quantity: total }),
        ...(limitPrice === undefined ? {} : { limitPrice }),
      };
      return Promise.resolve({ pending: { attempt: replacements, terms } });
    },
    giveUpCommand: (given) => {
      recorded.givenUp.push(given);
      if (given.command === 'NEW_ORDER' && !isTerminal(status)) status = 'UNACKNOWLEDGED';
      return Promise.resolve({ status });
    },
    endUnsentOrder: (end) => {
      ({ status } = end);
      return Promise.resolve({ status });
    },
  };
  return { activities: { ...activities, ...override?.(activities) }, recorded };
}
