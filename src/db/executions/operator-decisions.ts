import type { DecisionBody, OperatorDecision, SetAsideContentBody } from '../../contracts/operator-api';
import { BROKERS_TRADE_ADVICE } from '../../domain/adjustment';
import { reasonOfQuarantined, withoutReason, withReasons } from '../../domain/attention';
import type { Execution, ExecutionBatch } from '../../domain/execution';
import { describeConflict, type Movement } from '../../domain/movement';
import type { OrderKey } from '../../domain/order';
import { recordAction, subjectOfOrder } from '../audit-log';
import { requireCompleteBooks } from '../books';
import { noteSimilarAccounts } from '../known-names';
import { bookMovements } from './movements';
import { bookExecutionsWithin } from './apply-executions';
import { lockOrder, updateOrder, type LockedOrder } from '../orders/order-updates';
import { allRows, firstRow, rfc3339, type PoolClient, type Queryable } from '../pool';
import { atomically, type Database } from '../transaction';
import { findSetAside } from './set-aside-events';

/** An operator's decision about an execution or movement that was set aside. */
export interface DecisionCommand {
  /** Id from `listSetAside`, such as `q12`. */
  readonly eventId: string;
  readonly decision: OperatorDecision;
  /** The operator's explanation; 1 to 1000 characters. */
  readonly reason: string;
  /** 1 to 256 characters. */
  readonly decidedBy: string;
  /** Only for `adopt`: the order to apply the execution to, if it is not the one that the execution names. */
  readonly order?: OrderKey;
}

export interface Decided {
  readonly decision: DecisionBody;
  /** True if the same decision had been made before, and this call changed nothing. */
  readonly repeated: boolean;
  /**
   * The execution to deliver to the order's workflow, which then reads the order's new state. If the delivery fails,
   * the same command returns it again.
   */
  readonly forRun?: ExecutionBatch;
}

/** Thrown if a decision is refused. Nothing was changed, and the message is meant for the operator. */
export class DecisionRefusedError extends Error {
  override readonly name = 'DecisionRefusedError';
  /** `decided`: there is a different decision already. `impossible`: the decision does not fit the execution. */
  readonly kind: 'unknown' | 'decided' | 'impossible';

  constructor(kind: DecisionRefusedError['kind'], message: string) {
    super(message);
    this.kind = kind;
  }
}

/** Parses a stored message like the consumer of its topic does, or returns why it is invalid. */
export type ReadPayload = (
  payload: string,
  type: string | null,
) => Execution | Movement | { readonly fault: string };

/** After losing to another operator's decision once, the second attempt finds that decision. */
const MAX_ATTEMPTS = 3;

/**
 * Decides about one execution that was set aside. Applying it, recording the decision and updating the order's timeline
 * happen in one transaction. Repeating a decision changes nothing.
 * @throws {DecisionRefusedError}
 */
export async function decide(
  database: Database,
  command: DecisionCommand,
  read: ReadPayload,
): Promise<Decided> {
  for (let attempt = 1; ; attempt += 1) {
    const event = await findSetAside(database, command.eventId);
    if (event === undefined) {
      throw new DecisionRefusedError(
        'unknown',
        `there is no execution ${command.eventId}; parked executions are removed when their order is accepted`,
      );
    }
    if (event.decision !== null) return repeatDecision(event, event.decision, command, read);
    if (event.reason === 'parked') await requireCompleteBooks(database);
    const content = command.decision === 'discard' ? undefined : contentToApply(event, command, read);
    try {
      const decision = await atomically(database, (connection) =>
        carryOut(connection, event, command, content),
      );
      return { decision, repeated: false, ...forRun(decision, executionIn(content)) };
    } catch (error) {
      if (!(error instanceof ConcurrentDecisionError) || attempt === MAX_ATTEMPTS) throw error;
    }
  }
}

/** Thrown if another operator decided first, or the order was accepted and took its parked executions. */
class ConcurrentDecisionError extends Error {
  override readonly name = 'ConcurrentDecisionError';
}

function repeatDecision(
  event: SetAsideContentBody,
  decision: DecisionBody,
  command: DecisionCommand,
  read: ReadPayload,
): Decided {
  const refusal = (made: string): DecisionRefusedError =>
    new DecisionRefusedError(
      'decided',
      `${event.id} was already decided: ${made}, by ${decision.decidedBy} at ${decision.decidedAt} (${decision.reason})`,
    );
  if (decision.decision !== command.decision) throw refusal(decision.decision);
  if (decision.decision === 'discard') return { decision, repeated: true };
  const execution = executionIn(contentToApply(event, command, read));
  if (execution === undefined) return { decision, repeated: true };
  const { accountId, clientOrderId } = execution;
  if (accountId !== decision.accountId || clientOrderId !== decision.clientOrderId) {
    throw refusal(`${decision.decision} to order ${decision.clientOrderId} of account ${decision.accountId}`);
  }
  return { decision, repeated: true, ...forRun(decision, execution) };
}

function forRun({ outcome }: DecisionBody, execution: Execution | undefined): Pick<Decided, 'forRun'> {
  if (execution === undefined || outcome === 'parked') return {};
  const { accountId, clientOrderId } = execution;
  return { forRun: { key: { accountId, clientOrderId }, executions: [execution] } };
}

function executionIn(content: Execution | Movement | undefined): Execution | undefined {
  return content === undefined || 'movementId' in content ? undefined : content;
}

/** Returns the stored movement, or the execution with the order that the operator named, if any. */
function contentToApply(
  event: SetAsideContentBody,
  command: DecisionCommand,
  read: ReadPayload,
): Execution | Movement {
  const { decision, order } = command;
  const [state, possible] = event.reason === 'parked' ? ['parked', 'adopt'] : ['in quarantine', 'replay'];
  if (decision !== possible) {
    throw new DecisionRefusedError(
      'impossible',
      `${event.id} is ${state}: use ${possible} or discard, not ${decision}`,
    );
  }
  const content = read(event.payload, event.type);
  if ('fault' in content) {
    throw new DecisionRefusedError('impossible', `${event.id} is still malformed: ${content.fault}`);
  }
  return 'movementId' in content ? content : { ...content, ...order };
}

async function carryOut(
  connection: PoolClient,
  event: SetAsideContentBody,
  command: DecisionCommand,
  content: Execution | Movement | undefined,
): Promise<DecisionBody> {
  const execution = executionIn(content);
  const key = execution ?? namedOrder(event);
  // Every transaction locks the order first, so that two of them cannot deadlock.
  const outcome = await apply(connection, event, content);
  const order = key === undefined ? undefined : await lockOrder(connection, key);
  const { id, ...decision } = await insertDecision(connection, command, outcome, content);
  await assignDecision(connection, event, id);
  if (order !== undefined) await recordOnOrder(connection, order, event, decision);
  const { reason, source, type, executionId, contentHash } = event;
  await recordAction(connection, {
    action: `${command.decision} execution`,
    subject: execution === undefined ? '' : subjectOfOrder(execution),
    by: command.decidedBy,
    reason: command.reason,
    before: { [event.id]: { state: reason, ...namedOrder(event) } },
    after: { [event.id]: { state: outcome, ...namedOrder(execution ?? event) } },
    input: { reason, source, type, executionId, contentHash, execution },
  });
  return decision;
}

function namedOrder({
  accountId,
  clientOrderId,
}: Pick<SetAsideContentBody, keyof OrderKey>): OrderKey | undefined {
  return accountId === null || clientOrderId === null ? undefined : { accountId, clientOrderId };
}

async function apply(
  connection: PoolClient,
  event: SetAsideContentBody,
  content: Execution | Movement | undefined,
): Promise<DecisionBody['outcome']> {
  if (content === undefined) return 'discarded';
  if (!('movementId' in content)) return applyExecution(connection, event, content);
  const [result] = await bookMovements(connection, [content], true);
  if (result?.verdict === 'malformed')
    throw new DecisionRefusedError('impossible', `${event.id} still can't be booked: ${result.fault}`);
  if (result?.verdict !== 'conflict') return result?.verdict ?? 'duplicate';
  throw new DecisionRefusedError(
    'impossible',
    `${describeConflict(content, result.first)}; discard it, and if it is right, get a higher revision from the venue or adopt the amount of its statement`,
  );
}

async function applyExecution(
  connection: PoolClient,
  event: SetAsideContentBody,
  execution: Execution,
): Promise<DecisionBody['outcome']> {
  const { accountId, clientOrderId } = execution;
  const { verdicts } = await bookExecutionsWithin(connection, {
    accountId,
    clientOrderId,
    executions: [execution],
    isDecided: true,
  });
  const verdict = verdicts[0]?.verdict ?? 'parked';
  const order = `order ${clientOrderId} of account ${accountId}`;
  switch (verdict) {
    case 'conflict':
      throw new DecisionRefusedError(
        'impossible',
        `${execution.type} ${execution.executionId} was already processed with different content; ask the venue to send a correction with a new id`,
      );
    case 'wrong_order':
      throw new DecisionRefusedError(
        'impossible',
        `${execution.type} ${execution.executionId} contradicts ${order}: compare the symbol, the side and the referenced fill`,
      );
    case 'parked':
      // A malformed execution can be replayed before its order exists. Adopting a parked one needs the order.
      if (event.reason !== 'parked') return verdict;
      throw new DecisionRefusedError('impossible', await describeMissingOrder(connection, execution));
    case 'applied':
    case 'duplicate':
    case 'outside_window':
      return verdict;
  }
}

async function describeMissingOrder(
  queryable: Queryable,
  { accountId, clientOrderId, type }: Execution,
): Promise<string> {
  const fault = `there is no order ${clientOrderId} of account ${accountId}`;
  const notes = await noteSimilarAccounts(queryable, accountId);
  return notes.length === 0 && type === 'FILL'
    ? `${fault}. ${BROKERS_TRADE_ADVICE}`
    : [fault, ...notes].join(': ');
}

async function insertDecision(
  connection: PoolClient,
  { decision, reason, decidedBy }: DecisionCommand,
  outcome: DecisionBody['outcome'],
  order: Partial<OrderKey> | undefined,
): Promise<DecisionBody & { readonly id: string }> {
  const row = await firstRow<DecisionBody & { readonly id: string }>(connection, {
    text: `
      insert into operator_decisions (decision, reason, decided_by, outcome, account_id, client_order_id)
      values ($1::text, $2::text, $3::text, $4::text, $5::text, $6::text)
      returning id as "id", decision as "decision", reason as "reason", decided_by as "decidedBy",
                outcome as "outcome", account_id as "accountId", client_order_id as "clientOrderId",
                ${rfc3339('decided_at')} as "decidedAt"`,
    values: [decision, reason, decidedBy, outcome, order?.accountId ?? null, order?.clientOrderId ?? null],
  });
  if (row === undefined) throw new Error('an insert without a conflict clause returns its row');
  return row;
}

/** @throws {ConcurrentDecisionError} */
async function assignDecision(
  connection: PoolClient,
  { id, reason }: SetAsideContentBody,
  decisionId: string,
): Promise<void> {
  const [table, column] =
    reason === 'parked' ? ['parked_executions', 'sequence'] : ['quarantined_events', 'id'];
  const result = await connection.query({
    text: `
      update ${table} set decision_id = $2::bigint where ${column} = $1::bigint and decision_id is null`,
    values: [id.slice(1), decisionId],
  });
  if (result.rowCount !== 1) throw new ConcurrentDecisionError(`${id} was decided at the same time`);
}

/** Adds the decision to the order's timeline, and replaces the attention that this execution caused. */
async function recordOnOrder(
  connection: PoolClient,
  order: LockedOrder,
  event: SetAsideContentBody,
  { decision, outcome }: DecisionBody,
): Promise<void> {
  const { source, type, executionId } = event;
  const settled = reasonOfQuarantined(event);
  const waiting = order.attention.includes(settled) ? await findUndecided(connection, order) : [];
  const attention = withReasons(withoutReason(order.attention, settled), ...waiting.map(reasonOfQuarantined));
  await updateOrder(connection, order, { ...order, attention }, [
    { type: 'OPERATOR_DECISION', detail: { decision, outcome, event: { source, type, executionId } } },
  ]);
}

/** Finds the order's oldest quarantined message of each kind that still needs a decision. */
function findUndecided(queryable: Queryable, key: OrderKey): Promise<{ reason: string; detail: string }[]> {
  return allRows(queryable, {
    text: `
      select distinct on (reason) reason as "reason", detail as "detail"
      from quarantined_events
      where account_id = $1::text and client_order_id = $2::text and decision_id is null
      order by reason, id`,
    values: [key.accountId, key.clientOrderId],
  });
}
