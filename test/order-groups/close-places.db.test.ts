import { readVenueLoads } from '../../src/db/closes/admission';
import { findAnswerTimes, recordAnswerTime } from '../../src/db/closes/answer-times';
import { recordHeartbeat } from '../../src/db/executions/booking-heartbeats';
import { takeUnshownGroups } from '../../src/db/order-groups/wakes';
import { recordCancels } from '../../src/db/orders/cancels';
import { findOrder } from '../../src/db/orders/orders';
import type { PoolClient } from '../../src/db/pool';
import { inTransaction } from '../../src/db/transaction';
import { CLOSES_IN_A_RUSH, judgeAdmission, MIN_PLACES } from '../../src/domain/closes/admission';
import { CloseQueue } from '../../src/http/positions/close-queue';
import { markCancelsPublished } from '../support/outbox';
import { Closing } from './closing';
import { Desk } from './desk';
import { api, BRACKET } from './played-venues';

let desk: Desk;
afterEach(async () => {
  await desk.close();
  await api.pool.query('delete from booking_heartbeats; delete from position_closes');
});

/** Long 100 with both exits of a bracket, and a close that isn't sent yet. */
async function setup(): Promise<Closing> {
  desk = await Desk.open();
  await desk.enter(BRACKET);
  return new Closing(desk);
}

const keyOf = (clientOrderId: string) => ({ accountId: desk.tekil.accountId, clientOrderId });

describe('the places of closes', () => {
  const NEW = {
    account: 'n',
    status: 'OPEN',
    venue: 'main',
    age: '0 s',
    waitsAt: `'{main}'`,
    reason: 'null',
    sellBy: 'infinity',
    sales: '{}',
    count: MIN_PLACES,
  };
  const insertOf = (change: Partial<typeof NEW>): string => {
    const { account, status, venue, age, waitsAt, reason, sellBy, sales, count } = {
      ...NEW,
      ...change,
    };
    return `
      insert into position_closes (account_id, close_id, symbol, request, status, stop_venues, waits_at, accepted_at, sell_by,
                                   reason, sales)
      select ${account}, gen_random_uuid(), n, '{}', '${status}', '{${venue}}', ${waitsAt}, now() - interval '${age}',
             '${sellBy}', ${reason}, '${sales}'
      from generate_series(1, ${count}) n`;
  };

  test.each([
    ['all are taken', [{}], 'full'],
    ['one is left', [{ count: MIN_PLACES - 1 }], 'free'],
    ['a close has just ended in time', [{}, { status: 'DONE', count: 1 }], 'free'],
    ['a close has ended slowly', [{}, { status: 'DONE', count: 1, age: '6 s' }], 'full'],
    ['a close has just ended short', [{}, { status: 'INCOMPLETE', count: 1 }], 'full'],
    ['a close has just ended at another venue', [{}, { status: 'DONE', count: 1, venue: 'b' }], 'full'],
    ['the closes sell no more', [{ reason: `'a test'` }], 'free'],
    ['the closes are past their deadline', [{ sellBy: '-infinity' }], 'free'],
    ['old closes wait for their closing orders', [{ age: '6 s', waitsAt: `'{}'`, sales: '{sale}' }], 'free'],
    ['those of another venue are taken', [{ venue: 'b' }], 'free'],
    ['old closes wait with their stops', [{ age: '6 s' }], 'free'],
    ['many old closes wait with their stops', [{ age: '6 s', count: 2 * MIN_PLACES }], 'full'],
    ['old closes have had no round', [{ age: '6 s', waitsAt: 'null' }], 'full'],
    ['old closes wait without their stops', [{ age: '6 s', waitsAt: `'{}'` }], 'full'],
    ['the account has half of them', [{ account: `'own'`, count: MIN_PLACES / 2 }], 'account full'],
  ])('%s', async (_, closes, admission) => {
    desk = await Desk.open();
    // The time stands still in a transaction.
    const loads = await inTransaction(api.pool, async (connection) => {
      for (const each of closes) await connection.query(insertOf(each));
      return readVenueLoads(connection, 'own', ['main']);
    });
    expect(judgeAdmission(loads)).toBe(admission);
  });

  /** The venue has confirmed a cancel `answerMs` after its publication, and Tekil reads that `bookingMs` later. */
  async function measure(
    connection: PoolClient,
    answerMs: number,
    bookingMs = 0,
    shares = [1, 1, 1],
  ): Promise<void> {
    const stop = keyOf('g:sl:1');
    const [cancel] = await recordCancels(connection, [(await findOrder(connection, stop))!.id]);
    await markCancelsPublished(connection, [cancel!], 30_000);
    const { rows } = await connection.query<{ ms: number }>(
      `update venue_commands set published_at = published_at - $1::interval where order_id = $2 and command = 'CANCEL'
       returning 1000 * extract(epoch from published_at)::float8 as ms`,
      [`${answerMs + bookingMs} ms`, cancel!.orderId],
    );
    await recordHeartbeat(connection, 'main');
    await recordAnswerTime(
      connection,
      'main',
      shares.map((share) => ({ ...stop, arrivedAtMs: rows[0]!.ms + share * answerMs })),
    );
  }

  test.each([
    ['the venue takes 2 s for an answer', 2_000, 0, '16 s', 'free'],
    ['it was slower than that explains', 2_000, 0, '18 s', 'full'],
    ['Tekil takes 2 s to book an answer', 20, 2_000, '6 s', 'full'],
    ['a busy adapter takes 0.4 s', 400, 0, '6 s', 'full'],
    ['it took over half a minute', 9_000, 0, '31 s', 'full'],
  ])(
    'a slow close adds one only for the time of its venue: %s',
    async (_, answerMs, bookingMs, age, admission) => {
      await setup();
      const loads = await inTransaction(api.pool, async (connection) => {
        await measure(connection, answerMs, bookingMs);
        await connection.query(`${insertOf({})}; ${insertOf({ status: 'DONE', count: 1, age })}`);
        return readVenueLoads(connection, 'own', ['main']);
      });
      expect(judgeAdmission(loads)).toBe(admission);
    },
  );

  test.each([
    ['one or two slow answers', [1, 1], null],
    ['the answers that a short stall of the adapter has held up', [1, 1, 1, 1, 1, 1, 0.01, 0.01], 40],
  ])("the venue's time is not that of %s", async (_, shares, expected) => {
    await setup();
    const times = await inTransaction(api.pool, async (connection) => {
      await connection.query('update booking_heartbeats set answer_measured_at = null');
      await measure(connection, 4_000, 0, shares);
      return findAnswerTimes(connection, ['main']);
    });
    expect(times).toEqual([expected]);
  });

  test("during a rush the venue's time only falls, and an old one counts for nothing", async () => {
    await setup();
    const times = await inTransaction(api.pool, async (connection) => {
      const after = async (answerMs: number) => {
        await measure(connection, answerMs);
        return (await findAnswerTimes(connection, ['main']))[0];
      };
      const calm = [await after(1_000), await after(2_000)];
      await connection.query(insertOf({ count: CLOSES_IN_A_RUSH + 1 }));
      const rush = [await after(3_000), await after(1_000)];
      await connection.query(`update booking_heartbeats set answer_measured_at = now() - interval '61 s'`);
      return [...calm, ...rush, ...(await findAnswerTimes(connection, ['main', 'b']))];
    });
    expect(times).toEqual([1_000, 2_000, 2_000, 1_000, null, null]);
  });

  test.each([
    ['waits while they are taken', {}, '1 min', 0],
    ['waits five minutes at most', {}, '6 min', 1],
    ['does not wait for the closes of one account', { count: MIN_PLACES / 2 }, '1 min', 1],
    ['does not wait for stuck closes', { age: '6 s' }, '1 min', 1],
    ['does not wait for closes that are done', { status: 'DONE' }, '1 min', 1],
  ])('the workflow of a group %s', async (_, closes, age, count) => {
    await setup();
    const taken = await inTransaction(api.pool, async (connection) => {
      await connection.query(`${insertOf(closes)}; delete from group_wakes`);
      await connection.query(
        `insert into group_wakes (account_id, group_id, cause, due_at) values ($1, 'g', 'workflow', now() - $2::interval)`,
        [desk.tekil.accountId, age],
      );
      return takeUnshownGroups(connection, 10);
    });
    expect(taken).toHaveLength(count);
  });

  test('a request has one while it is being accepted, and gives it back if that fails', async () => {
    await setup();
    await api.pool.query(insertOf({ waitsAt: `'{}'`, count: MIN_PLACES - 1 }));
    const request = { accountId: desk.tekil.accountId, closeId: 'c', symbol: 'ACME' };
    const steps: string[] = [];
    const accept = async () => {
      steps.push('begin');
      await desk.rest();
      steps.push('end');
      throw new Error('lost');
    };
    await Promise.allSettled(
      [1, 2].map(() => api.deps.closeQueue.admit(request, api.deps.keyLookups, accept)),
    );
    expect(steps).toEqual(['begin', 'end', 'begin', 'end']);
  });

  test('a request waits for one, and is refused if none comes', async () => {
    const closing = await setup();
    await api.pool.query(insertOf({ waitsAt: `'{}'` }));
    const patient = closing.send();
    const queue = new CloseQueue({ pool: api.pool, maxWaitMs: 300, checkTemporal: () => Promise.resolve() });
    const request = { accountId: desk.tekil.accountId, closeId: 'hasty', symbol: 'ACME' };
    await expect(queue.admit(request, api.deps.keyLookups, () => Promise.resolve())).rejects.toMatchObject({
      code: 'OVERLOADED',
    });
    await api.pool.query('delete from position_closes');
    expect((await patient).status).toBe('OPEN');
  });
});
