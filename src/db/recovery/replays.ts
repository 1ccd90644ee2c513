import type { AdjustmentRequest } from '../../contracts/adjustments';
import type { DifferenceBody, DifferenceDecision, ProposalBody } from '../../contracts/differences';
import type { OperatorDecision } from '../../contracts/operator-api';
import type { PublishedAction } from '../../contracts/published';
import type { TradingDayEnd } from '../../domain/deadlines';
import type { Execution, ExecutionBatch } from '../../domain/execution';
import type { Movement } from '../../domain/movement';
import type { OrderKey } from '../../domain/order';
import type { Author } from '../audit-log';
import { bookExecutionsWithin } from '../executions/apply-executions';
import { decide, type ReadPayload } from '../executions/operator-decisions';
import { listApiKeys } from '../operators/api-keys';
import { operatorOfKey } from '../four-eyes';
import type { PricedFill } from '../orders/impossible-fills';
import { markOrderSeen } from '../orders/attention';
import { withdrawMassCancel } from '../orders/order-actions';
import { firstRow, type PoolClient } from '../pool';
import { bookAgreedAdjustment, decideAdjustment, proposeAdjustment } from '../positions/adjustments';
import { adoptMoneyAgain } from '../reconciliation/adopt-money';
import { provisionalAgain } from '../reconciliation/adopt-trade';
import { compareDifference, lockSource } from '../reconciliation/compare-statements';
import { closeDay, type DayKey } from '../reconciliation/day-reports';
import { decideDifference } from '../reconciliation/differences';
import { withdrawStatement } from '../reconciliation/statements';
import { changeInstrumentNames } from '../trading/instrument-names';
import { LostActionRefusedError } from './lost-actions';
import { requireEarlierClosings } from './lost-closings';

/**
 * How each lost action that isn't a setting is applied again: unchanged, and in the names of those who did it. The operator who
 * confirms it never counts as one of the two of a four-eyes approval.
 */

export interface ReplayParts {
  readonly tradingDayEnd: TradingDayEnd;
  readonly readPayload: ReadPayload;
  /** Tells the workflow of an order about executions. */
  readonly executions: { readonly deliver: (batch: ExecutionBatch) => Promise<unknown> };
}

interface Context extends ReplayParts {
  readonly connection: PoolClient;
  readonly entry: PublishedAction;
  readonly author: Author;
}

/** The `input` is what the function of the action has written into its audit entry. */
type Replay<Input = never> = (context: Context, input: Input) => Promise<unknown>;

const REPLAYS = new Map<string, Replay>(
  Object.entries({
    'propose adjustment': proposeAgain,
    'book adjustment': bookAgain,
    'discard adjustment': discardAgain,
    'propose to adopt difference': decideDifferenceAgain('adopt'),
    'propose to accept difference': decideDifferenceAgain('accept'),
    'agree to accept difference': decideDifferenceAgain('accept'),
    'agree to adopt difference': adoptAgain,
    'replay execution': decideExecutionAgain('replay'),
    'adopt execution': decideExecutionAgain('adopt'),
    'discard execution': decideExecutionAgain('discard'),
    'close day': closeAgain,
    'withdraw statement': withdrawAgain,
    'withdraw cancel-all': withdrawMassCancelAgain,
    'end order': (context: Context, { execution, ...key }: OrderKey & { readonly execution: Execution }) =>
      bookExecutions(context, { key, executions: [execution] }),
    'mark order as seen': (
      { connection, author }: Context,
      input: OrderKey & { readonly attention: string | null; readonly fills?: readonly PricedFill[] },
    ) => markOrderSeen(connection, input, input.attention, author, input.fills),
    'change names of symbols': ({ connection, author }: Context, input: object) =>
      changeInstrumentNames(connection, input, author),
  }),
);

/** Returns undefined if a person has to do the action again, because its message doesn't say enough. */
export function replayOf(
  published: PublishedAction,
): ((connection: PoolClient, parts: ReplayParts) => Promise<unknown>) | undefined {
  const entry = published.id === undefined ? withReleasedAdjustment(published) : published;
  const { action, input = {}, by, reason } = entry;
  const replay = REPLAYS.get(action);
  if (replay === undefined || Object.keys(input).length === 0) return undefined;
  return (connection, parts) =>
    replay({ ...parts, connection, entry, author: { by, reason } }, input as never);
}

/** Version 0.3.0 has published a booked adjustment as text, without its source. */
function withReleasedAdjustment(entry: PublishedAction): PublishedAction {
  const [, id, accountId, symbol, kind, text, at] =
    /^(\S+) of (\S+) (\S+) (\S+) \{(.*)\} from (.+)$/.exec(entry.subject) ?? [];
  const [proposedBy, by, ...others] = entry.by.split(' and ');
  if (text === undefined || by === undefined || others.length > 0) return entry;
  const terms = Object.fromEntries(
    [...text.matchAll(/"(\w+)": "([^"]*)"/g)].map(([, name = '', value]) => [name, value]),
  );
  return {
    ...entry,
    by,
    input: { proposedBy, request: { ...terms, id, accountId, symbol, kind, at, reason: entry.reason } },
  };
}

interface Adjusted {
  readonly request: AdjustmentRequest;
  readonly proposedBy: string;
}

async function proposeAgain({ connection }: Context, { request, proposedBy }: Adjusted): Promise<void> {
  await requireProposer(connection, proposedBy);
  await proposeAdjustment(connection, request, proposedBy);
}

/** If the restore has lost the key of a proposal, its holder could approve it with the key before. */
async function requireProposer(connection: PoolClient, proposedBy: string): Promise<void> {
  if (!proposedBy.startsWith(operatorOfKey(''))) return;
  if ((await listApiKeys(connection)).some(({ keyId }) => operatorOfKey(keyId) === proposedBy)) return;
  throw new LostActionRefusedError(`${proposedBy} was lost, too; its holder has to propose it again`);
}

async function bookAgain({ connection, author }: Context, { request, proposedBy }: Adjusted): Promise<void> {
  // A proposal in the backup would otherwise take effect now, and not when it was booked.
  const proposal = await firstRow<{ source: string | null }>(connection, {
    text: `
      update adjustments set effective_at = coalesce(effective_at, $2::timestamptz)
      where id = $1::text and decision is null returning source as "source"`,
    values: [request.id, request.at],
  });
  const known = proposal?.source == null ? {} : { source: proposal.source };
  await bookAgreedAdjustment(connection, { ...known, ...request }, [proposedBy, author.by]);
}

async function discardAgain(
  { connection, author }: Context,
  { request, proposedBy }: Adjusted,
): Promise<void> {
  await proposeAdjustment(connection, request, proposedBy);
  await decideAdjustment(connection, { ...author, id: request.id, isBooked: false });
}

interface Differing extends Omit<DifferenceBody, 'id'> {
  readonly proposedBy: string;
  readonly adopted?: ExecutionBatch;
  readonly otherFills?: readonly string[];
  readonly movement?: Movement;
  readonly request?: AdjustmentRequest;
  readonly inKind?: AdjustmentRequest;
}

/** Needs no statement: the entry has what was booked. */
async function adoptAgain(context: Context, difference: Differing): Promise<void> {
  const { connection } = context;
  const { source, adopted, otherFills, request, inKind, movement, proposedBy } = difference;
  await lockSource(connection, source);
  if (adopted !== undefined)
    await bookExecutions(
      context,
      otherFills === undefined ? adopted : await provisionalAgain(connection, adopted, otherFills),
    );
  if (request !== undefined) await bookAgain(context, { request, proposedBy });
  if (inKind !== undefined) await bookAgain(context, { request: inKind, proposedBy });
  if (movement !== undefined) await adoptMoneyAgain(connection, movement);
  await compareDifference(connection, difference);
}

async function bookExecutions({ connection, executions }: Context, batch: ExecutionBatch): Promise<void> {
  const { verdicts } = await bookExecutionsWithin(connection, {
    ...batch.key,
    executions: batch.executions,
    isDecided: true,
  });
  const verdict = verdicts[0]?.verdict ?? 'parked';
  if (verdict === 'parked') throw new LostActionRefusedError(`there is no order ${batch.key.clientOrderId}`);
  if (verdict === 'conflict' || verdict === 'wrong_order')
    throw new LostActionRefusedError('it contradicts what the venue has reported');
  // Before the commit, so that the action keeps waiting if this fails.
  await executions.deliver(batch);
}

function decideDifferenceAgain(decision: DifferenceDecision): Replay<Differing> {
  return async ({ connection, entry, author, executions }, input) => {
    const { source, kind, executionId, accountId, clientOrderId, symbol, theirs, ours, proposedBy } = input;
    if (proposedBy === author.by) await requireProposer(connection, proposedBy);
    const id = await requireId(connection, 'there is no such open difference; import its statement first', {
      text: `
        select id::text as "id" from statement_differences
        where source = $1::text and kind = $2::text and settled_at is null and (account_id is null or account_id = $3::text)
          and (execution_id, symbol, theirs, ours, money) is not distinct from ($4::text, $5::text, $6::jsonb, $7::jsonb, $8::jsonb)`,
      values: [source, kind, accountId, executionId, symbol, theirs, ours, input.money],
    });
    const terms = entry.after as Pick<ProposalBody, 'kind' | 'price'>;
    const order = accountId === null || clientOrderId === null ? undefined : { accountId, clientOrderId };
    for (const by of new Set([proposedBy, author.by])) {
      const { adopted } = await decideDifference(connection, {
        ...terms,
        ...author,
        id,
        decision,
        order,
        by,
      });
      if (adopted !== undefined) await executions.deliver(adopted);
    }
  };
}

interface SetAside {
  readonly reason: string;
  readonly source: string | null;
  readonly executionId: string | null;
  readonly contentHash: string;
  readonly execution?: Execution;
}

function decideExecutionAgain(decision: OperatorDecision): Replay<SetAside> {
  return async (
    { connection, author, readPayload, executions },
    { reason, source, executionId, contentHash, execution },
  ) => {
    const eventId = await requireId(connection, 'this execution is not set aside', {
      text: `
        select id as "id"
        from (select 'q' || id as id, reason, source, execution_id, content_hash from quarantined_events
              union all
              select 'p' || sequence, 'parked', source, execution_id, content_hash from parked_executions) s
        where (reason, source, execution_id, content_hash) is not distinct from ($1::text, $2::text, $3::text, decode($4::text, 'hex'))`,
      values: [reason, source, executionId, contentHash],
    });
    const order =
      execution === undefined
        ? {}
        : { order: { accountId: execution.accountId, clientOrderId: execution.clientOrderId } };
    const { forRun } = await decide(
      connection,
      { eventId, decision, reason: author.reason, decidedBy: author.by, ...order },
      readPayload,
    );
    if (forRun !== undefined) await executions.deliver(forRun);
  };
}

/** The report of a closed day never changes, so what was booked before must be back first. */
async function closeAgain({ connection, entry, author, tradingDayEnd }: Context, key: DayKey): Promise<void> {
  const earlier = await firstRow<{ number: string }>(connection, {
    text: `
      select number::text as "number" from lost_actions l
      where state = 'waiting' and done_at < $1::timestamptz and entry::text ~ ('[" ]' || $2::text || '[" ]')
        and action in ('book adjustment', 'agree to adopt difference', 'adopt execution', 'replay execution', 'close day')
      order by l.number limit 1`,
    values: [entry.at, key.accountId],
  });
  if (earlier !== undefined)
    throw new LostActionRefusedError(
      `apply or dismiss number ${earlier.number} first, which belongs in the report`,
    );
  await requireEarlierClosings(connection, key);
  await closeDay(connection, key, tradingDayEnd, author);
}

async function withdrawAgain(
  { connection, author }: Context,
  { source, contentHash }: Readonly<Record<'source' | 'contentHash', string>>,
): Promise<void> {
  const id = await requireId(connection, 'this statement is not imported', {
    text: `
      select id::text as "id" from statements
      where source = $1::text and content_hash = decode($2::text, 'hex') order by withdrawal is not null limit 1`,
    values: [source, contentHash],
  });
  await withdrawStatement(connection, { ...author, id });
}

async function withdrawMassCancelAgain(
  { connection, author }: Context,
  { requestedAt }: { readonly requestedAt: string },
): Promise<void> {
  const id = await requireId(connection, 'this cancel-all is not running, so dismiss its withdrawal', {
    text: `
      select id::text as "id" from mass_cancels
      where cancel_id is null and ended_at is null and requested_at = $1::timestamptz`,
    values: [requestedAt],
  });
  await withdrawMassCancel(connection, id, author);
}

/** Finds a row by its content, because a restored database gives serial ids anew. */
async function requireId(
  connection: PoolClient,
  refusal: string,
  query: Parameters<typeof firstRow>[1],
): Promise<string> {
  const row = await firstRow<{ id: string }>(connection, query);
  if (row === undefined) throw new LostActionRefusedError(refusal);
  return row.id;
}
