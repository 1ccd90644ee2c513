import { checkProtection, countUnprotectedGroups } from '../../src/db/order-groups/protection';
import { Desk } from './desk';
import { BRACKET } from './played-venues';

const { takeProfit, ...OTO } = BRACKET;

let desk: Desk;
const open = async () => (desk = await Desk.open());
afterEach(() => desk.close());

describe('the check of stops', () => {
  test('reports a gap that no plan has seen once it has lasted, until it closes', async () => {
    const { pool, read } = (await open()).tekil;
    await desk.submit(BRACKET);
    await desk.fill('g:entry:1', 70);
    await checkProtection(pool, 3_600_000);
    expect([(await read()).attention, await countUnprotectedGroups(pool)]).toEqual([null, 0]);
    expect(await desk.attention()).toEqual(['unprotected']);
    expect(await read()).toMatchObject({ status: 'WAITING', unprotectedQuantity: '70' });
    await desk.plan();
    await desk.markAllSeen();
    expect([await desk.attention(), await countUnprotectedGroups(pool)]).toEqual([[], 1]);
    await desk.rest();
    expect([(await read()).unprotectedQuantity, await countUnprotectedGroups(pool)]).toEqual([undefined, 0]);
  });

  test('does not believe a group that says it is done', async () => {
    const { pool, accountId, advance } = (await open()).tekil;
    await desk.enter(BRACKET);
    await pool.query(
      `update order_groups set status = 'DONE', progress = progress || '{"openQuantity": "0"}'
       where account_id = $1`,
      [accountId],
    );
    await desk.end('g:sl:1');
    expect(await desk.attention()).toEqual(['unprotected']);
    await advance();
    await desk.tekil.account.accepted({ symbol: 'ACME', side: 'sell', quantity: '100', stopPrice: '90' });
    expect(await desk.attention()).toContain('unprotected');
    await desk.serve();
    expect(await desk.attention()).not.toContain('unprotected');
  });

  test('names the bracket that lacks its stop, and not an earlier one that was closed by hand', async () => {
    const { read } = (await open()).tekil;
    await desk.enter(BRACKET);
    await desk.submit({ ...BRACKET, groupId: 'h' });
    await desk.trade('sale', -100);
    await desk.rest();
    await desk.fill('h:entry:1');
    await desk.attention();
    expect([(await read()).unprotectedQuantity, (await read('h')).unprotectedQuantity]).toEqual([
      undefined,
      '100',
    ]);
  });

  test.each([0, 40, 100])(
    'does not blame a bracket that was closed by hand for one that cancel-all has ended with exits for %d',
    async (covered) => {
      const { pool, accountId, advance } = (await open()).tekil;
      await desk.enter({ ...BRACKET, groupId: 'closed' });
      await desk.trade('sale', -100);
      await desk.rest();
      await desk.submit(BRACKET);
      if (covered > 0) await desk.fill('g:entry:1', covered);
      await desk.rest();
      // A long cancel-all marks the group first, which then cancels its orders by itself.
      await pool.query(
        `update order_groups set cancel_requested_at = clock_timestamp() where account_id = $1 and group_id = 'g'`,
        [accountId],
      );
      if (covered < 100) await desk.fill('g:entry:1');
      await advance();
      await desk.rest();
      expect([desk.held, desk.resting(), await desk.attention()]).toEqual([100, {}, []]);
    },
  );

  test('does not excuse a bracket with the sale that has closed a cancelled one', async () => {
    await (await open()).enter(BRACKET);
    await desk.enter({ ...BRACKET, groupId: 'h' });
    await desk.tekil.post('/v1/order-groups/g/cancel');
    await desk.trade('sale', -100);
    await desk.rest();
    await desk.end('h:sl:1');
    expect(await desk.attention()).toEqual(['unprotected']);
  });

  test('does not forget an open bracket that another stop has covered for over a week', async () => {
    const { pool, account, accountId } = (await open()).tekil;
    await desk.enter(OTO);
    await desk.end('g:sl:1');
    await account.accepted({ symbol: 'ACME', side: 'sell', quantity: '100', stopPrice: '90' });
    await desk.rest();
    await pool.query(`update orders set updated_at = now() - interval '8 days' where account_id = $1`, [
      accountId,
    ]);
    expect(await desk.attention()).not.toContain('unprotected');
    await desk.end([...desk.orders.keys()].at(-1)!);
    expect(await desk.attention()).toContain('unprotected');
  });

  test('forgets a bracket that has closed its position, until a bust opens it again', async () => {
    const { pool, accountId } = (await open()).tekil;
    await desk.enter(OTO);
    const loss = await desk.fill('g:sl:1');
    await desk.rest();
    expect((await pool.query('select from open_brackets where account_id = $1', [accountId])).rowCount).toBe(
      0,
    );
    await desk.amend(loss);
    expect(await desk.attention()).toEqual(['unprotected']);
  });

  test('begins to count again while a stop grows behind its entry', async () => {
    const { pool, accountId, read } = (await open()).tekil;
    await desk.submit(OTO);
    await desk.fill('g:entry:1', 10);
    await checkProtection(pool, 3_600_000);
    await pool.query(`update protection_gaps set since = since - interval '2 hours' where account_id = $1`, [
      accountId,
    ]);
    await desk.plan();
    await desk.fill('g:entry:1', 10);
    await desk.serve();
    await checkProtection(pool, 3_600_000);
    expect((await read()).attention).toBeNull();
  });
});

describe('a bracket whose position the client has sold', () => {
  const isListed = async (): Promise<boolean> => {
    const { pool, accountId } = desk.tekil;
    await desk.rest();
    await desk.rest();
    return (await pool.query('select from open_brackets where account_id = $1', [accountId])).rowCount !== 0;
  };

  test.each([0, 30])('is no longer read beside a later purchase of %d, until a bust', async (bought) => {
    await (await open()).enter(OTO);
    const sale = await desk.trade('sale', -100);
    await desk.rest();
    if (bought > 0) await desk.trade('purchase', bought);
    expect(await isListed()).toBe(false);
    await desk.amend(sale);
    expect(await desk.attention()).toEqual(['unprotected']);
    await desk.rest();
    expect(Object.values(desk.resting())).toEqual([100]);
  });

  test('comes back if an earlier purchase is reported late', async () => {
    await (await open()).enter(OTO);
    await desk.trade('purchase', 100, true);
    await desk.trade('sale', -100);
    expect(await isListed()).toBe(false);
    await desk.bookLateReports();
    await desk.rest();
    expect(Object.values(desk.resting())).toEqual([100]);
  });

  test('is checked again if it has come back before the check has seen the bust', async () => {
    await (await open()).enter(OTO);
    const closing = await desk.trade('closing', -100);
    expect(await isListed()).toBe(false);
    await desk.amend(closing);
    const wake = `insert into group_wakes (account_id, group_id, cause) values ($1, 'g', 'position')`;
    await desk.tekil.pool.query(wake, [desk.tekil.accountId]);
    await desk.rest();
    expect(desk.resting()).toEqual({ 'g:sl:2': 100 });
    await desk.end('g:sl:2');
    expect(await desk.attention()).toEqual(['unprotected']);
  });

  test('gets its take profit back, however many checks pass before it is woken', async () => {
    await (await open()).enter({ ...BRACKET, stopLoss: undefined });
    const closing = await desk.trade('closing', -100);
    await desk.rest();
    await desk.tekil.pool.query(
      `update orders set updated_at = updated_at - interval '1 h' where account_id = $1`,
      [desk.tekil.accountId],
    );
    expect(await isListed()).toBe(false);
    await desk.amend(closing);
    for (let checks = 0; checks < 3; checks += 1) await checkProtection(desk.tekil.pool, 0, 0);
    await desk.rest();
    expect(Object.values(desk.resting('takeProfit'))).toEqual([100]);
  });

  test('stays listed after a bust while another stop has its place', async () => {
    await (await open()).enter(OTO);
    const sale = await desk.trade('sale', -100);
    await desk.rest();
    await desk.amend(sale);
    await desk.tekil.account.accepted({ symbol: 'ACME', side: 'sell', quantity: '100', stopPrice: '90' });
    expect([await isListed(), desk.resting()]).toEqual([true, {}]);
    await desk.end([...desk.orders.keys()].at(-1)!);
    await desk.rest();
    expect(Object.values(desk.resting())).toEqual([100]);
  });
});
