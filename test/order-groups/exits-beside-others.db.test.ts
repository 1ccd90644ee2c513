import { checkProtection } from '../../src/db/order-groups/protection';
import { wakeByCorrections } from '../../src/db/order-groups/share-wakes';
import { Closing } from './closing';
import { Desk } from './desk';
import { BRACKET, OCO } from './played-venues';

const { takeProfit, ...OTO } = BRACKET;

let desk: Desk;
afterEach(() => desk.close());

describe('after a bust of the sale that has ended a bracket, its stop', () => {
  async function setup(): Promise<void> {
    desk = await Desk.open();
    await desk.enter(OTO);
    const sale = await desk.trade('sale', -100);
    await desk.rest();
    await desk.amend(sale);
    // The bracket is woken while there is room, and plans after the client has taken that.
    await wakeByCorrections(desk.tekil.pool);
  }

  /** Returns the stops at the venue. A settled bracket leaves the list with the second check. */
  async function stops(): Promise<Record<string, number>> {
    await desk.rest();
    await desk.rest();
    return desk.resting();
  }

  test('waits for a take profit that the client has placed since', async () => {
    await setup();
    expect(await desk.submit({ ...OCO, groupId: 'h', stopLoss: undefined })).toBe(201);
    expect(await stops()).toEqual({});
    await desk.tekil.post('/v1/order-groups/h/cancel');
    await desk.rest();
    expect(desk.resting()).toEqual({ 'g:sl:2': 100 });
  });

  test('leaves room for the stop of another group that is still to be placed again', async () => {
    await setup();
    desk.faults.losesNew = 1;
    expect(await desk.submit({ ...OCO, groupId: 'h', takeProfit: undefined })).toBe(201);
    expect(await stops()).toEqual({ 'h:sl:2': 100 });
  });

  test('waits for each stop of the client, although the check has seen a gap between them', async () => {
    await setup();
    const terms = { symbol: 'ACME', side: 'sell', quantity: '100', stopPrice: '90' } as const;
    for (const clientOrderId of ['first', 'second']) {
      await desk.tekil.account.accepted({ ...terms, clientOrderId });
      expect(await stops()).toEqual({});
      await desk.end(clientOrderId);
      expect(await desk.attention()).toEqual(['unprotected']);
    }
    await desk.rest();
    expect(desk.resting()).toEqual({ 'g:sl:2': 100 });
  });
});

describe('a bracket that has lost its position', () => {
  async function isListed(): Promise<boolean> {
    const { pool, accountId } = desk.tekil;
    await desk.rest();
    await desk.rest();
    const listed = `select from open_brackets where account_id = $1 and group_id = 'g'`;
    return (await pool.query(listed, [accountId])).rowCount !== 0;
  }

  test('is checked until the announced fill of the sale is booked', async () => {
    desk = await Desk.open();
    await desk.enter(OTO);
    await desk.order('sale', -150);
    await desk.fill('sale', 100, true);
    await desk.end('sale');
    expect([await isListed(), desk.resting()]).toEqual([true, {}]);
    await desk.bookLateReports();
    expect(await isListed()).toBe(false);
  });

  test('comes back if its busted purchase is booked again much later', async () => {
    desk = await Desk.open();
    await desk.order('first', 200);
    const purchase = await desk.fill('first', 100);
    await desk.submit({ ...OCO, takeProfit: undefined });
    await desk.amend(purchase);
    expect([await isListed(), desk.resting()]).toEqual([true, {}]);
    await desk.fill('first', 100);
    // Only a fill within a minute of its end would list the bracket again.
    await desk.tekil.pool.query('delete from corrected_accounts where account_id = $1', [
      desk.tekil.accountId,
    ]);
    await desk.rest();
    expect(desk.resting()).toEqual({ 'g:sl:2': 100 });
  });

  test('gets its take profit back after a close has lapsed, however many checks come first', async () => {
    desk = await Desk.open();
    await desk.enter({ ...BRACKET, stopLoss: undefined });
    const closing = new Closing(desk);
    await closing.send();
    await desk.rest();
    expect(desk.resting('takeProfit')).toEqual({});
    await desk.tekil.pool.query(
      `update orders set updated_at = updated_at - interval '1 h' where account_id = $1`,
      [desk.tekil.accountId],
    );
    await closing.change('sell_by = accepted_at, lapses_at = accepted_at');
    for (let checks = 0; checks < 3; checks += 1) await checkProtection(desk.tekil.pool, 0, 0);
    await desk.rest();
    expect(desk.resting('takeProfit')).toEqual({ 'g:tp:2': 100 });
  });
});

describe('the check of stops', () => {
  async function setup(): Promise<void> {
    desk = await Desk.open();
    await desk.enter(OTO);
  }

  async function gapOf(groupId: string): Promise<string | undefined> {
    await desk.attention();
    return (await desk.tekil.read(groupId)).unprotectedQuantity;
  }

  test('reports a missing stop once, although the account holds the symbol at another venue too', async () => {
    await setup();
    await desk.tekil.hold(30, 'b');
    await desk.end('g:sl:1');
    expect(await gapOf('g')).toBe('100');
  });

  test("counts a stop during the client's cancel, but not during Tekil's after the client's was refused", async () => {
    await setup();
    await desk.enter({ ...OTO, groupId: 'h' });
    desk.faults.rejectsCancel = 1;
    await desk.cancel('h:sl:1');
    await desk.rest();
    expect(await gapOf('h')).toBeUndefined();
    desk.stuck.silent.add('g:sl:1').add('h:sl:1');
    const closing = new Closing(desk, { quantity: '100' });
    await closing.send();
    await closing.step();
    await desk.cancel('g:sl:1');
    expect([await gapOf('g'), await gapOf('h')]).toEqual([undefined, '100']);
  });

  test('does not take the missing fills of an entry for a sale', async () => {
    desk = await Desk.open();
    await desk.enter(OTO, 40);
    await desk.fill('g:entry:1', 50, true);
    await desk.end('g:entry:1');
    await desk.tekil.pool.query(
      `update orders set reasons = $2 where account_id = $1 and client_order_id = 'g:entry:1'`,
      [desk.tekil.accountId, ['fills_missing']],
    );
    await desk.end('g:sl:1');
    expect(await gapOf('g')).toBe('40');
  });
});
