import { ApplicationFailure } from '@temporalio/common';
import type {
  GivenUpCommand,
  GivenUpResult,
  OrderStatusResult,
  ReplaceOrderCommand,
  ReplaceOrderResult,
  RequestCancelCommand,
  RequestCancelResult,
  UnsentOrder,
} from '../src/contracts/order-messages';
import type { VenueCommand } from '../src/contracts/venue-command';
import { findOrder } from '../src/db/orders/orders';
import { claimForWorkflow, isCancelWaiting, settleForWorkflow } from '../src/db/orders/outbox';
import { storeReplacement, type ReplacementRow } from '../src/db/orders/replacements';
import {
  endUnsentOrder as storeEnd,
  recordCancelRequest,
  recordGivenUp,
} from '../src/db/orders/venue-commands';
import { quoteOf } from '../src/domain/quote-gate';
import type { Routed } from '../src/domain/venue';
import { MAY_BE_PUBLISHED, type Publication } from '../src/domain/venue-command';
import { isCertainlyUnpublished } from '../src/kafka/producers';
import { outgoingCommand } from '../src/kafka/venue-commands';
import { askGate } from './ask-gate';
import type { ActivityDependencies } from './dependencies';
import { activityFailure, runNamed } from './failures';

/**
 * Publishes a venue command, unless its `sendBy` has passed or it is a replacement that would follow a cancel. Publishing it
 * twice is safe: venue adapters act only once on the same (accountId, clientOrderId, command, attempt).
 * @throws {ApplicationFailure} of the type MAY_BE_PUBLISHED if Kafka may have the command although it didn't
 * acknowledge it
 */
export async function sendToVenue(
  deps: ActivityDependencies,
  command: Routed<VenueCommand>,
): Promise<Publication> {
  if (Date.now() > Date.parse(command.sendBy)) return 'OVERDUE';
  const outgoing = await runNamed('looking for the names and terms of the symbol', () =>
    outgoingCommand(deps, command),
  );
  if (!(await runNamed('looking for other commands', () => takeTurn(deps, command)))) return 'OVERDUE';
  // Without this record, the outbox only publishes the command a second time.
  const settle = async (outcome: Parameters<typeof settleForWorkflow>[2]): Promise<void> => {
    if (command.command === 'CANCEL' || command.command === 'REPLACE')
      await settleForWorkflow(deps.pool, command, outcome).catch(() => undefined);
  };
  try {
    await deps.publishCommand(
      outgoing.command,
      outgoing.instruments,
      outgoing.route,
      outgoing.terms,
      outgoing.origin,
    );
  } catch (error) {
    const failure = activityFailure(error, `publishing ${command.command} to the venue`);
    await settle(isCertainlyUnpublished(error) ? 'unpublished' : 'in doubt');
    if (isCertainlyUnpublished(error)) throw failure;
    throw ApplicationFailure.create({ type: MAY_BE_PUBLISHED, message: failure.message, cause: failure });
  }
  void settle('published');
  return 'PUBLISHED';
}

/** Keeps a cancel behind its order's other commands. Fails while it has to wait, and returns false for a withdrawn replacement. */
async function takeTurn({ pool }: ActivityDependencies, command: VenueCommand): Promise<boolean> {
  if (command.command === 'CANCEL' && (await isCancelWaiting(pool, command)))
    throw new Error('one is still being published');
  return command.command !== 'REPLACE' || claimForWorkflow(pool, command);
}

/** Records that a cancel was requested. The order is cancelled only when the venue reports it. */
export async function requestCancel(
  deps: ActivityDependencies,
  command: RequestCancelCommand,
): Promise<RequestCancelResult> {
  return runNamed('recording the cancel request', () => recordCancelRequest(deps.pool, command));
}

/**
 * Stores a request to replace the order. The client reads the outcome from the database. If the quote gate doesn't answer,
 * nothing is stored: a retry would hold up the executions of the order.
 */
export async function requestReplacement(
  deps: ActivityDependencies,
  command: ReplaceOrderCommand,
): Promise<ReplaceOrderResult> {
  const row = await runNamed('recording the replacement', async () => {
    const order = await findOrder(deps.pool, command);
    if (order === undefined) return undefined;
    const verdict = await askGate(deps, order.symbol).catch(() => undefined);
    const result = await storeReplacement(deps.pool, command, verdict);
    if (verdict === undefined || typeof result !== 'object' || !('code' in result)) return result;
    // A limit in another currency needs the quote of another symbol.
    const other = await askGate(deps, result.symbol).catch(() => undefined);
    if (other === undefined) return result;
    return storeReplacement(deps.pool, command, verdict, { [result.symbol]: quoteOf(other) ?? null });
  });
  return typeof row !== 'object' || 'code' in row ? {} : replacementResultOf(row);
}

function replacementResultOf(row: ReplacementRow): ReplaceOrderResult {
  const {
    attempt,
    status,
    sentQuantity: quantity,
    sentLimitPrice: limitPrice,
    sentStopPrice: stopPrice,
  } = row;
  if (attempt === null) return {};
  if (status !== 'PENDING') return status === 'UNANSWERED' ? { unanswered: attempt } : {};
  const terms = {
    ...(quantity === null ? {} : { quantity }),
    ...(limitPrice === null ? {} : { limitPrice }),
    ...(stopPrice === null ? {} : { stopPrice }),
  };
  return { pending: { attempt, terms } };
}

/** Records that a venue command was never sent or got no answer. */
export async function giveUpCommand(
  deps: ActivityDependencies,
  given: GivenUpCommand,
): Promise<GivenUpResult> {
  return runNamed('recording the missing answer', () => recordGivenUp(deps.pool, given));
}

/** Ends an order that never reached the venue. */
export async function endUnsentOrder(
  deps: Pick<ActivityDependencies, 'pool' | 'metrics'>,
  end: UnsentOrder,
): Promise<OrderStatusResult> {
  const result = await runNamed('ending the order', () => storeEnd(deps.pool, end));
  if (result.status === 'EXPIRED') deps.metrics.ordersExpiredUnsent.inc({ at: 'tekil' });
  return result;
}
