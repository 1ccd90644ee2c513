import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { orderBody } from '../../src/contracts/order-api';
import type { FillBody } from '../../src/contracts/fill-api';
import { bookMovements } from '../../src/db/executions/movements';
import { inTransaction } from '../../src/db/transaction';
import { expandAmount } from '../../src/cli/typed-values';
import { tekilProgram } from '../../src/cli/program';
import { packageRoot } from '../../src/platform/package-root';
import { anAcceptedOrder, anExecutionOf, applyTo, dateBack } from '../support/orders';
import { runTekil } from '../support/run-tekil';
import { COMMANDS, openDesk, registerAll, type Desk } from './desk';

const WITHOUT_JSON = ['start', 'demo', 'run'];

let desk: Desk;
beforeAll(async () => {
  desk = await openDesk();
  const { pool } = desk.api;
  const terms = {
    accountId: 'acme',
    quantity: '10',
    type: 'limit',
    limitPrice: '1.1',
    timeInForce: 'gtc',
  } as const;
  for (const [clientOrderId, quantity, executedAt] of [
    ['filled', '10', '2026-03-13T23:59:59Z'],
    ['partly', '4', '2026-03-14T00:00:00Z'],
  ] as const) {
    const order = await anAcceptedOrder(pool, { ...terms, clientOrderId });
    await dateBack(pool, order, executedAt);
    await applyTo(pool, order, anExecutionOf(order, 'FILL', { quantity, price: '1.08', executedAt }));
  }
  await anAcceptedOrder(pool, { accountId: 'other' });
});
afterAll(() => desk.stop());

const tekil = (line: string) => runTekil(registerAll, line.split(' '));
const json = async (line: string): Promise<unknown> => JSON.parse((await tekil(`${line} --json`)).out);

test('the CSV of fills ends with their fees, cause and P&L', async () => {
  const fills = (await json('statement fills --account acme')) as FillBody[];
  const { source, executionId, executedAt: occurredAt } = fills[0]!;
  const fee = { source, executionId, occurredAt, accountId: 'acme', kind: 'FEE', revision: 1 } as const;
  await inTransaction(desk.api.pool, (connection) =>
    bookMovements(connection, [
      { ...fee, movementId: 'a', currency: 'USD', amount: '-1.5' },
      { ...fee, movementId: 'b', currency: 'BNB', amount: '-0.01' },
    ]),
  );
  expect((await tekil('statement fills --account acme')).out.split('\n')).toEqual([
    expect.stringMatching(/,executedAt,bookedAt,fees,cause,groupId,realisedProfit,profitCurrency$/),
    expect.stringMatching(/Z,BNB -0.01; USD -1.5,order,,,$/),
    expect.stringMatching(/Z,,order,,,$/),
  ]);
});

describe('--json', () => {
  test('is an option of every command that has a result', () => {
    const without = [...COMMANDS].filter(([, { options }]) => options.every(({ long }) => long !== '--json'));
    expect(without.map(([name]) => name).filter((name) => !WITHOUT_JSON.includes(name))).toEqual([]);
  });

  test('cannot be ignored, because no command prints by itself', () => {
    const folder = join(packageRoot(), 'src', 'cli');
    const printing = readdirSync(folder).filter((file) =>
      /console\.(?:log|info|table)|stdout\.write\((?!'')/.test(readFileSync(join(folder, file), 'utf8')),
    );
    expect(printing).toEqual(['output.ts']);
  });

  test.each<[string, object]>([
    ['order list --account acme', [{ clientOrderId: 'partly' }, { clientOrderId: 'filled' }]],
    ['order list --account acme --status open', [{ clientOrderId: 'partly', cumulativeQuantity: '4' }]],
    ['order list --status FILLED --symbol EURUSD --from 2020-01-01', [{ clientOrderId: 'filled' }]],
    ['order list --to 2020-01-01', []],
    ['order show partly', { remainingQuantity: '6', events: [{ type: 'ACCEPTED' }, { type: 'FILL' }] }],
    ['order verify', { orders: 3, differences: [] }],
    ['positions list', [{ accountId: 'acme', quantity: '14', averagePrice: '1.08' }]],
    ['positions list --account other', []],
    ['positions verify', { positions: 1, differences: [] }],
    ['positions adjustments', []],
    ['statement fills --account acme --from 2026-03-14', [{ quantity: '4' }]],
    ['statement fills --account acme --to 2026-03-14', [{ quantity: '10' }]],
    ['statement positions --account acme', [{ quantity: '14' }]],
    ['api-key list', [{ accountId: 'desk', scope: 'operator' }]],
    ['plan list', [{ plan: 'unchecked', accounts: 0 }]],
    ['venues show', [{ name: 'main' }]],
    ['dedup status', { layout: 'plain' }],
    ['executions list', []],
    ['reconcile list', []],
    ['instruments list', []],
    ['instruments names list', []],
    ['holidays list', []],
    ['recover --list', []],
    ['openapi', { openapi: '3.1.0' }],
    ['schemas', { 'venue-command.schema.json': {} }],
    ['accounts list', [{ accountId: 'acme', openOrders: 1 }]],
    ['migrate', { migrated: [] }],
    ['api-key create --account desk --operator', { key: expect.stringMatching(/^tk_/) as string }],
    ['api-key limit --account acme --requests-per-second 9', { accountId: 'acme', requestsPerSecond: 9 }],
    ['trading set --account other --max-open-orders 7 --reason agreed', { maxOpenOrders: 7 }],
    ['venues set main --state ACTIVE --reason agreed', { name: 'main', state: 'ACTIVE' }],
    [
      'positions adjust --id a --account acme --symbol EURUSD --kind OTHER --quantity 1 --reason x',
      { id: 'a' },
    ],
    ['positions discard a --reason x', { id: 'a', decision: { isBooked: false } }],
    [
      'statement close-day --all-accounts --day 2020-01-02 --reason x',
      { day: '2020-01-02', closed: expect.any(Array) as string[] },
    ],
  ])('makes "%s" print one document', async (line, expected) => {
    expect(await json(line)).toMatchObject(expected);
  });

  test('says what a list file has added', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'tekil-cli-'));
    const file = join(folder, 'names.csv');
    writeFileSync(file, 'name,symbol,remark\nEUR/USD,EURUSD,x\n');
    const imported = await json(`instruments names import ${file}`).finally(() => {
      rmSync(folder, { recursive: true });
    });
    expect(imported).toEqual({ imported: 1, unusedColumns: ['remark'], unusedRows: [] });
    expect(await json('instruments names remove EUR/USD')).toEqual({ removed: ['EUR/USD'] });
  });

  test("has the API's orders, and says on standard error that a list goes on", async () => {
    const { out, err } = await tekil('order list --limit 2 --json');
    expect(orderBody.array().parse(JSON.parse(out))).toHaveLength(2);
    expect(err).toContain('there are more');
  });

  test('escapes what could control a terminal, without changing the text', async () => {
    const reason = 'a\u202Eb';
    await tekil(`trading set --account other --max-position 1 --reason ${reason}`);
    expect((await tekil('trading show --json')).out).not.toContain(reason);
    expect(await json('trading show')).toContainEqual(expect.objectContaining({ reason }));
  });
});

describe('a terminal', () => {
  const { isTTY } = process.stdout;
  beforeAll(() => {
    process.stdout.isTTY = true;
  });
  afterAll(() => {
    process.stdout.isTTY = isTTY;
  });
  afterEach(() => {
    delete process.env['TEKIL_TABLES'];
  });

  test.each([
    'order list',
    'executions list',
    'trading show',
    'venues show',
    'instruments list',
    'instruments names list',
    'holidays list',
    'api-key list',
    'positions list',
    'positions adjustments',
    'balances list --account acme',
    'balances entries --account acme --currency USD',
    'statement fills --account acme',
    'statement positions --account acme',
    'statement profits --account acme',
    'reconcile list',
    'reconcile statements',
    'recover --list',
  ])('gets the same text of "%s" as a pipe, and a table only on request', async (line) => {
    const plain = (await tekil(line)).out;
    process.env['TEKIL_TABLES'] = 'on';
    const table = (await tekil(line)).out;
    process.stdout.isTTY = false;
    const piped = [(await tekil(line)).out, (await tekil(`${line} --table`)).out];
    process.stdout.isTTY = true;
    expect(piped).toEqual([plain, table]);
    expect(table).not.toBe(plain);
  });

  test('gets accounts and groups as a table by default', async () => {
    expect((await tekil('accounts list')).out).toMatch(/^ACCOUNT ID {2}OPEN ORDERS\n/);
    expect((await tekil('group list')).out).toBe('none');
  });

  test('gets the same style of table for lines and for CSV, without empty columns', async () => {
    process.env['TEKIL_TABLES'] = 'on';
    expect((await tekil('positions list')).out.split('\n')).toEqual([
      'ACCOUNT ID  SYMBOL  QUANTITY  AVERAGE PRICE  REALISED PROFIT',
      'acme        EURUSD        14           1.08                0',
    ]);
    expect((await tekil('accounts list')).out).toBe('ACCOUNT ID  OPEN ORDERS\nacme                  1');
    expect((await tekil('order list --account acme')).out).toMatch(/^RECEIVED .* FILLED +AVERAGE PRICE\n/);
    expect((await tekil('holidays list')).out).toBe('none');
  });

  test('still gets JSON on request, and no character that could control it', async () => {
    await tekil('trading set --account other --max-position 2 --reason a\u202Eb');
    expect(await json('trading show --table')).toContainEqual(expect.objectContaining({ maxPosition: '2' }));
    expect((await tekil('trading show --table')).out).toContain(String.raw`a\u202eb`);
  });
});

describe('the command line', () => {
  test('has its help in groups', () => {
    const help = tekilProgram().helpInformation();
    expect(help).toMatch(/\nTrading:\n {2}order .*\nAccounts and books:\n {2}accounts /s);
    expect(help).not.toContain('Commands:');
  });

  test('lists orders and positions, one on each line', async () => {
    expect((await tekil('order list --status PARTIALLY_FILLED')).out).toMatch(
      /^\S+Z {2}acme {2}partly {2}buy 10 EURUSD limit 1.1 gtc {2}PARTIALLY_FILLED {2}filled 4 at 1.08$/,
    );
    expect((await tekil('positions list')).out).toBe('acme  EURUSD  14 at 1.08  realised P&L 0');
  });

  test('summarises an order, also without a quote gate, and otherwise prints all that is stored', async () => {
    expect((await tekil('order show partly --summary')).out.split('\n').slice(0, 5)).toEqual([
      'order      acme partly: buy 10 EURUSD limit 1.1 gtc',
      'status     PARTIALLY_FILLED',
      'filled     4 at 1.08',
      'remaining  6',
      'market     unknown: the quote gate does not answer',
    ]);
    expect((await tekil('order show partly')).out).toMatch(
      /^order {4}id \d+, .*requestHash.*\nquote .*\nanswer /,
    );
  });

  test('says who took the time of an order, and marks the longest step', async () => {
    await anAcceptedOrder(desk.api.pool, { accountId: 'late', clientOrderId: 'slow' });
    await desk.api.pool.query(`
      update idempotency_keys set received_at = '2026-03-14T09:26:00Z' where account_id = 'late';
      update order_events set recorded_at = '2026-03-14T09:26:00.02Z' where account_id = 'late';
      insert into publications select id, '2026-03-14T09:26:14.02Z', 1, 'NEW_ORDER' from orders where account_id = 'late'`);
    expect((await tekil('order show slow --steps')).out.trimEnd().split('\n')).toEqual([
      expect.stringMatching(/^2026-03-14T09:26:00.000Z +0.020 s  Tekil +Accepting the order$/),
      expect.stringMatching(/^2026-03-14T09:26:00.020Z +14.000 s  Tekil +Publishing the order$/),
      expect.stringMatching(
        /^2026-03-14T09:26:14.020Z .* adapter or venue  Delivering .*  \(not ended, longest\)$/,
      ),
      'trace 949e3560bfe3b2b4846ad8e698ed6a78',
    ]);
    expect(await json('order show slow --steps')).toHaveProperty('steps.1', {
      name: 'Publishing the order',
      parties: ['tekil'],
      startedAt: '2026-03-14T09:26:00.020Z',
      durationMs: 14_000,
    });
    await tekil('order cancel slow --reason late --by carl');
    expect((await tekil('order show slow')).out).toMatch(/CANCEL_REQUESTED .*  \(by carl: late\)$/m);
    await desk.api.pool.query(`
      update orders set status = 'CANCELLED' where account_id = 'late';
      update order_events set type = 'CANCELLED', recorded_at = '2026-03-14T09:27:54.6Z' where account_id = 'late' and sequence = 2`);
    expect((await tekil('order show slow --steps')).out).toMatch(/\ncancelled after 1 min 55 s\ntrace /);
  });

  test('names what is unresolved when it closes a day, beside the report', async () => {
    await desk.api.pool.query(`update orders set reasons = '{text:overfilled}' where account_id = 'other'`);
    const close = (accounts: string) => tekil(`statement close-day ${accounts} --day 2020-01-03 --reason x`);
    const printed = jest.spyOn(process.stdout, 'write').mockReturnValue(true);
    expect((await close('--account acme')).err).not.toContain('unresolved');
    for (const { out, err } of [await close('--account other'), await close('--all-accounts')]) {
      expect(err).toContain('unresolved for other: 1 order needing attention');
      expect(out + printed.mock.calls.join()).not.toContain('unresolved');
    }
    printed.mockRestore();
  });

  test('reads 10k as a number, and guesses nothing', async () => {
    const set = (amount: string) =>
      tekil(`trading set --account acme --max-position ${amount} --reason agreed`);
    expect((await set('10k')).out).toContain('maxPosition 10000 ');
    for (const amount of ['1,5k', '10kk', 'k', '1,075'])
      await expect(set(amount)).rejects.toThrow('--max-position');
    expect(['1.1M', '-0.0001k', '2b'].map(expandAmount)).toEqual(['1100000', '-0.1', '2000000000']);
  });

  test('refuses a date that does not exist', async () => {
    await expect(tekil('order list --from 2026-02-30')).rejects.toThrow('--from');
  });
});
