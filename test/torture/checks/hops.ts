import type { TestSystem } from '../../support/system';
import { waitFor } from '../../support/wait-for';
import type { Message } from '../checker/evidence';
import { idAtVenue } from '../checker/judge';
import { HOPS, type Hop, type Loss } from '../checker/losses';
import type { RunningVenue } from '../venue-side';
import { traitsOf, type Protocol } from '../venue/habits';

/** A resting order, what the venue will do with it, and where that report gets lost. */
export interface Target extends Omit<Loss, 'atMs' | 'isDropped'> {
  /** The hop also drops every repetition. */
  readonly isForGood: boolean;
}

export interface PlannedTarget extends Omit<Target, 'order'> {
  readonly accountId: string;
  readonly isStop: boolean;
}

export function planTargets(seed: number, protocol: Protocol): PlannedTarget[] {
  const { forgetsEndedOrders } = traitsOf(seed, protocol);
  const plan = (hop: Hop, act: Target['act'], variant?: 'for-good' | 'stop'): PlannedTarget => {
    const isForGood = variant === 'for-good';
    const isRemembered = !forgetsEndedOrders || act === 'partial-fill' || act === 'bust';
    // A FIX status has no trades.
    const isRepeated = isRemembered && (protocol === 'rest' || act === 'end');
    const canBeHad = {
      stream: isRepeated,
      journal: isRepeated,
      topic: true,
      offsets: true,
      retention: false,
    };
    const accountId = [hop, act, variant ?? []].flat().join('-');
    return {
      accountId,
      hop,
      act,
      isForGood,
      isStop: variant === 'stop',
      mustBeBooked: canBeHad[hop] && !isForGood,
    };
  };
  return [
    ...HOPS.flatMap((hop) => [plan(hop, 'fill'), plan(hop, 'partial-fill'), plan(hop, 'end')]),
    ...(['journal', 'topic'] as const).flatMap((hop) => [
      plan(hop, 'fill', 'for-good'),
      plan(hop, 'partial-fill', 'for-good'),
    ]),
    plan('stream', 'fill', 'stop'),
    plan('stream', 'bust'),
    plan('topic', 'bust'),
    plan('topic', 'bust', 'for-good'),
  ];
}

/**
 * Lets the adapter's journal drop reports without an error. A report that doesn't reach `outgoing` counts as published, as if a
 * relay, a mirror or a broker had lost it without a jump in the offsets.
 */
export async function prepareDrops({ database: { pool } }: TestSystem): Promise<void> {
  const { rows } = await pool.query<{ schema: string }>(
    `select quote_ident(schemaname) as schema from pg_tables where tablename = 'outgoing'`,
  );
  const { schema } = rows[0]!;
  await pool.query(`
    create schema losses;
    create table losses.drops (name text primary key, hop text, is_for_good boolean, count integer default 0);
    create function losses.drop_report() returns trigger language plpgsql as $$
    begin
      update losses.drops set count = count + 1
      where name = (new.event ->> 'accountId') || '/' || (new.event ->> 'clientOrderId') and hop = tg_argv[0]
        and new.event ->> 'type' in ('FILL', 'CANCELLED', 'BUST') and (new.event ->> 'type' = 'BUST') = (name like '%-bust%')
        and (is_for_good or count = 0);
      if found then return null; end if;
      return new;
    end $$;
    create trigger lose before insert on ${schema}.reports for each row execute function losses.drop_report('journal');
    create trigger lose before insert on ${schema}.outgoing for each row execute function losses.drop_report('topic')`);
}

/** Gives each order whose trade will be busted that trade, and waits until it is booked. */
export async function prepareBusts(
  { database: { pool } }: TestSystem,
  venue: RunningVenue,
  targets: readonly Target[],
): Promise<void> {
  for (const target of targets.filter((each) => each.act === 'bust')) {
    await act(venue, { ...target, act: 'partial-fill' });
    const booked = `select from orders where account_id || '/' || client_order_id = $1 and cumulative_quantity > 0`;
    await waitFor('the trade', async () => (await pool.query(booked, [target.order])).rowCount === 1);
  }
}

export async function act(venue: RunningVenue, target: Target): Promise<void> {
  if (!(await venue.instruct('act', idAtVenue(target.order), target.act)))
    throw new Error(`${target.order} no longer rests at the venue`);
}

/** Loses a report in the stream, in the journal or on its way through the topic. */
export async function loseInPassing(
  { database: { pool } }: TestSystem,
  venue: RunningVenue,
  target: Target,
): Promise<Loss> {
  const { order, hop, isForGood } = target;
  const id = idAtVenue(order);
  if (hop === 'stream') await venue.instruct('silence', id, 'stream');
  else await pool.query('insert into losses.drops values ($1, $2, $3)', [order, hop, isForGood]);
  const atMs = Date.now();
  await act(venue, target);
  const hasDropped = async (): Promise<boolean> =>
    hop === 'stream'
      ? (await venue.ledger()).orders.some((entry) => entry.id === id && entry.withheld === 1)
      : (await pool.query('select from losses.drops where name = $1 and count > 0', [order])).rowCount === 1;
  return { ...target, atMs, isDropped: await waitFor('the loss', hasDropped).catch(() => false) };
}

/**
 * Skips or deletes reports that wait in Kafka. fill-bridge must be down.
 * @returns true if its group would now read on behind them
 */
export async function loseUnread(
  { topics, env }: TestSystem,
  venue: RunningVenue,
  hop: 'offsets' | 'retention',
  targets: readonly Target[],
): Promise<boolean> {
  const { admin } = topics;
  const [topic, groupId] = [topics.names.executions, env['KAFKA_EXECUTIONS_GROUP_ID']!];
  for (const target of targets) {
    // Otherwise a check would find what fill-bridge has to find by itself.
    if (hop === 'offsets') await venue.instruct('silence', idAtVenue(target.order), 'answers');
    await act(venue, target);
  }
  await awaitReports(topics, targets);
  const ends = await admin.fetchTopicOffsets(topic);
  const partitions = ends.map(({ partition, high }) => ({ partition, offset: high }));
  const isAtEnd = (partition: number, offset: string): boolean =>
    partitions.some((end) => end.partition === partition && end.offset === offset);
  if (hop === 'retention') {
    await admin.deleteTopicRecords({ topic, partitions });
    return (await admin.fetchTopicOffsets(topic)).every(({ partition, low }) => isAtEnd(partition, low));
  }
  await waitFor('the reset', () => admin.setOffsets({ groupId, topic, partitions }).then(() => true));
  const [committed] = await admin.fetchOffsets({ groupId, topics: [topic] });
  return committed!.partitions.every(({ partition, offset }) => isAtEnd(partition, offset));
}

async function awaitReports(topics: TestSystem['topics'], targets: readonly Target[]): Promise<void> {
  const { messages, stop } = await topics.listen(topics.names.executions);
  const arePublished = (): boolean => {
    const reported = messages
      .map(({ value }) => JSON.parse(String(value)) as Message)
      .filter(({ type }) => type === 'FILL' || type === 'CANCELLED')
      .map(({ accountId, clientOrderId }) => `${accountId}/${clientOrderId}`);
    return targets.every(({ order }) => reported.includes(order));
  };
  try {
    await waitFor('the reports to reach Kafka', arePublished);
  } finally {
    await stop();
  }
}
