import { NotSentError, type AdapterKit, type IdentifiedCommand } from '../kit';
import type { CancelTurns } from './cancel-turns';
import type { Comparison } from './comparison';
import { OutageError, UnsentRequestError } from './http';
import type { OrderWatch } from './order-watch';
import { isCoin } from './settings';
import type { TradingApi } from './trading-api';

export interface CommandParts {
  /** The account of Tekil's that owns Alpaca's. */
  readonly accountId: string;
  readonly api: TradingApi;
  readonly kit: AdapterKit;
  readonly comparison: Comparison;
  readonly watch: OrderWatch;
  readonly turns: CancelTurns;
}

/** Sends a command, and reports its answer. After any error but a NotSentError, the outcome is unknown. */
export function sendCommand(command: IdentifiedCommand, parts: CommandParts): Promise<void> {
  const senders = { NEW_ORDER: place, CANCEL: cancel, REPLACE: refuseReplacement, STATUS_REQUEST: ask };
  return senders[command.command](command, parts);
}

/** Makes the kit repeat the whole command. Never use it for a request that follows the POST of an order. */
function retryIfUnsent(error: unknown): never {
  throw error instanceof UnsentRequestError
    ? new NotSentError(error.message, { reason: error.message })
    : error;
}

async function place(command: IdentifiedCommand, parts: CommandParts): Promise<void> {
  const { accountId, api, kit, comparison, watch } = parts;
  const { id } = command;
  const reason = reasonAgainst(command, accountId);
  if (reason !== undefined) return kit.report([{ id, type: 'REJECTED', reason }]);
  watch.sending(id);
  const entry = await api.place(id, command).catch(retryIfUnsent);
  if (entry.outcome === 'refused')
    return kit.report([
      { id, type: 'REJECTED', reason: entry.refusal.message, raw: JSON.stringify(entry.refusal) },
    ]);
  const order = entry.outcome === 'taken' ? entry.order : await api.find(id);
  if (order !== undefined) await comparison.report(order);
}

function reasonAgainst(
  { accountId, symbol, timeInForce, instrument }: IdentifiedCommand,
  owner: string,
): string | undefined {
  if (accountId !== owner)
    return 'only the account in ALPACA_ACCOUNT trades at Alpaca; send the order with its key';
  const { name, unit = '1' } = instrument ?? { name: symbol };
  if (name !== symbol || unit !== '1')
    return `the adapter for Alpaca maps neither symbols nor units; send ${name} without a mapping`;
  if (isCoin(symbol) && (timeInForce === 'day' || timeInForce === 'fok'))
    return `Alpaca takes no ${timeInForce} order for a coin; send it as gtc, gtd or ioc`;
  return undefined;
}

/** A second cancel is harmless, so the kit repeats one without an answer like one that hasn't left: until its `sendBy`. */
async function cancel(command: IdentifiedCommand, parts: CommandParts): Promise<void> {
  const { turns } = parts;
  if (!turns.isDue(command.orderId)) throw new NotSentError('Alpaca has not answered the last cancel');
  try {
    await requestCancel(command, parts);
    turns.answered();
  } catch (error) {
    if (!(error instanceof OutageError)) throw error;
    turns.failed(command.orderId);
    throw new NotSentError(error.message, { cause: error });
  }
}

/** The order's end is found by polling. If Alpaca doesn't have the order yet, Tekil repeats the cancel. */
async function requestCancel({ id, orderId }: IdentifiedCommand, { api, kit }: CommandParts): Promise<void> {
  const { executions } = await kit.historyOf(orderId);
  const known = executions.find((each) => each.venueOrderId !== undefined)?.venueOrderId;
  const venueOrderId = known ?? (await api.find(orderId))?.id;
  if (venueOrderId === undefined) return;
  const refusal = await api.cancel(venueOrderId);
  if (refusal === undefined) return;
  // Alpaca also refuses a cancel because it has taken an earlier one.
  const status = (await api.find(orderId))?.status;
  if (status === 'pending_cancel' || status === 'canceled') return;
  await kit.report([{ id, type: 'CANCEL_REJECTED', reason: refusal.message, raw: JSON.stringify(refusal) }]);
}

/** Alpaca's replacement is another order, which has been seen to fill in full after the first had filled in part. */
function refuseReplacement({ id }: IdentifiedCommand, { kit }: CommandParts): Promise<void> {
  const reason = 'the adapter for Alpaca replaces no order; cancel it and send another';
  return kit.report([{ id, type: 'REPLACE_REJECTED', reason }]);
}

async function ask(
  { id, orderId }: IdentifiedCommand,
  { api, kit, comparison }: CommandParts,
): Promise<void> {
  const askedAtMs = Date.now();
  const order = await api.find(orderId).catch(retryIfUnsent);
  if (order === undefined) await kit.report([{ id, type: 'STATUS', orderStatus: 'UNKNOWN', askedAtMs }]);
  else await comparison.report(order, askedAtMs);
}
