import { MAX_UNPUBLISHED } from '../../src/db/orders/outbox';
import { areGroupsBehind, MAX_WAITING_STARTS } from '../../src/db/hand-overs';
import { takeDueGroups } from '../../src/db/order-groups/wakes';
import { AMPLE_BUDGET } from '../support/budget';
import { fails, setup } from './played-publishers';
import { api, BRACKET } from './played-venues';

const ENTRY = 'g:entry:1';

describe('while Tekil is behind', () => {
  /** Adds copies of the stored command, as if other groups had planned them. */
  const copyCommand = (copies: number) =>
    api.pool.query(
      `insert into venue_commands (order_id, command, attempt, send_by, stored_in, publish_at, tries, claims, is_topic_down, hand_over_at)
       select order_id, command, 1 + n, send_by, stored_in, publish_at, tries, claims, is_topic_down, hand_over_at
       from venue_commands, generate_series(1, $1::integer) n`,
      [copies],
    );

  test('groups without a stop plan first, and no more than were asked for', async () => {
    const { pool, submit, report, advance, settle } = await setup();
    for (const groupId of ['protected', 'acknowledged']) await submit({ ...BRACKET, groupId });
    await report('protected:entry:1', 'FILL');
    await settle('protected');
    await advance();
    // The planner of PostgreSQL has last seen the table empty.
    await pool.query('delete from group_wakes; analyze group_wakes');
    await report('protected:tp:1', 'FILL', { quantity: '1' });
    await report('acknowledged:entry:1', 'NEW');
    await report(ENTRY, 'FILL');
    const next = async () => (await takeDueGroups(pool, 1)).map(({ groupId }) => groupId);
    expect([await next(), await next(), await next(), await next()]).toEqual([
      ['g'],
      ['protected'],
      ['acknowledged'],
      [],
    ]);
  });

  /** Many commands of the group `g` have failed, and the group `h` needs its stop. */
  async function failMany(isTopicDown: boolean) {
    const group = await setup();
    await group.publish(fails(true), isTopicDown).catch(() => undefined);
    await copyCommand(MAX_UNPUBLISHED - 1);
    await group.submit({ ...BRACKET, groupId: 'h' });
    await group.report('h:entry:1', 'FILL');
    return group;
  }

  test.each<[string, (group: Awaited<ReturnType<typeof setup>>) => Promise<unknown>]>([
    ['published', ({ publish }) => publish()],
    ['cancelled', ({ post }) => post('/v1/order-groups/g/cancel')],
    ['answered', ({ report }) => report(ENTRY, 'NEW')],
    ['too late', ({ expire }) => expire()],
  ])(
    'no group plans for a venue whose commands can not be published, until they are %s',
    async (_, settle) => {
      const group = await failMany(true);
      expect(await group.woken()).toEqual([]);
      await settle(group);
      expect(await group.woken()).toContain('h');
    },
  );

  test('groups plan while some partitions of their venue work', async () => {
    const { woken } = await failMany(false);
    expect(await woken()).toEqual(['h']);
  });

  test('cancelled orders in doubt do not keep new groups out', async () => {
    const { pool, accountId, publish, post, tell } = await setup();
    for (let tries = 0; tries < 2; tries += 1) await publish(fails(true)).catch(() => undefined);
    await copyCommand(MAX_WAITING_STARTS);
    await post(`/v1/orders/${ENTRY}/cancel`);
    await api.pool.query('truncate group_wakes');
    await tell({ orders: { resume: () => Promise.resolve('started') } })();
    expect(await areGroupsBehind(pool, accountId)).toBe(false);
  });

  test("workflows are started after the plans, and only once Temporal's queue has got to the last ones", async () => {
    const { submit, publish, report, advance, change, tell } = await setup();
    const resume = jest.fn(() => Promise.resolve('started'));
    let isWaiting = true;
    const turn = tell({ orders: { resume }, isInQueue: () => Promise.resolve(isWaiting) });
    const started = async () => {
      await publish();
      await change('hand_over_at = now()');
      await turn();
      return resume.mock.calls.length;
    };
    await publish();
    await report(ENTRY, 'NEW');
    expect(await started()).toBe(0);
    await advance();
    expect(await started()).toBe(1);
    await submit({ ...BRACKET, groupId: 'h' });
    expect(await started()).toBe(1);
    isWaiting = false;
    expect(await started()).toBe(2);
  });

  test('is what a late plan, a late publication and many unstarted workflows mean', async () => {
    const { pool, accountId, report, advance, publish, change } = await setup();
    const behind = [await areGroupsBehind(pool, accountId)];
    const after = async (step: Promise<unknown>) =>
      behind.push(await step.then(() => areGroupsBehind(pool, accountId)));
    await after(change(`publish_at = now() - interval '6 s'`));
    await after(publish());
    await report(ENTRY, 'NEW');
    await after(pool.query(`update group_wakes set due_at = now() - interval '6 s'`));
    await after(advance());
    await change('hand_over_at = now()');
    await after(copyCommand(MAX_WAITING_STARTS - 1));
    expect(behind).toEqual([false, true, false, true, false, true]);
    expect(await areGroupsBehind(pool, 'another-account')).toBe(false);
  });

  test("a group's workflow is only updated with a turn, and a long wait in Temporal's queue is reported", async () => {
    const { pool, accountId, tell } = await setup();
    await pool.query('truncate venue_commands, group_wakes');
    await pool.query(`insert into group_wakes (account_id, group_id, cause) values ($1, 'g', 'workflow')`, [
      accountId,
    ]);
    const [wakeGroup, noteCall] = [jest.fn(() => Promise.resolve()), jest.fn()];
    const left = jest.fn().mockResolvedValue(1).mockResolvedValueOnce(0);
    const turn = tell({
      wakeGroup,
      budget: { ...AMPLE_BUDGET, left, noteCall },
      isInQueue: () => Promise.resolve(true),
    });
    const calls = [];
    for (let count = 0; count < 3; count += 1) {
      await turn();
      calls.push([wakeGroup.mock.calls.length, noteCall.mock.calls.length]);
    }
    expect(calls).toEqual([
      [0, 0],
      [1, 1],
      [1, 2],
    ]);
  });
});
