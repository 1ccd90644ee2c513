import { Readable } from 'node:stream';
import type { StatementTrade } from '../../src/contracts/statement-lines';
import { registerExecutions } from '../../src/cli/executions';
import { registerPositions } from '../../src/cli/positions';
import { registerReconcile } from '../../src/cli/reconcile';
import { bookExecutions } from '../../src/db/executions/apply-executions';
import { listSetAside } from '../../src/db/executions/set-aside-events';
import { countParkedHeldFills } from '../../src/db/operators/backlog';
import { wakeByPositions } from '../../src/db/order-groups/wakes';
import { listDifferences } from '../../src/db/reconciliation/differences';
import type { Execution } from '../../src/domain/execution';
import { balancesOf } from '../money/movements';
import { api, setup as setupGroup } from '../order-groups/played-venues';
import { importStatement } from './import-statement';
import { secondText } from '../support/report-time';
import { runTekil } from '../support/run-tekil';

const ADVICE = 'tekil positions adjust --kind OTHER';
const COMMANDS = {
  executions: registerExecutions,
  positions: registerPositions,
  reconcile: registerReconcile,
};

function tekil(command: keyof typeof COMMANDS, line: string, by = 'ann') {
  const options = [
    '--reason',
    'liquidated',
    '--by',
    by,
    '--database-url',
    api.pool.options.connectionString!,
  ];
  return runTekil(COMMANDS[command], [command, ...line.split(' '), ...options]);
}

async function postAsOperator(path: string, body = {}) {
  const operator = await api.client('ops', 'operator', { mayMoveMoney: true });
  return operator.call('POST', `/v1/operator/${path}`, {
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ reason: 'liquidated', ...body }),
  });
}

/** A bracket holds 100, which the broker sells under its own order id. */
async function setup() {
  const group = await setupGroup();
  const { pool, accountId } = group;
  await group.open();
  const key = { accountId, clientOrderId: 'LIQ-1' };
  const executedAt = secondText(Date.now());
  const trade = {
    ...key,
    executionId: accountId,
    symbol: 'ACME',
    side: 'sell',
    quantity: '100',
    price: '97',
    executedAt,
  } as const;
  const findBreak = async () => {
    const filter = { accountId, kind: 'MISSING_HERE', closed: false, limit: 1 } as const;
    return (await listDifferences(pool, filter))[0];
  };
  return {
    ...group,
    executedAt,
    findBreak,
    park: async (change: Partial<Execution> = {}) => {
      await bookExecutions(pool, {
        ...key,
        executions: [{ ...trade, source: 'MAIN', type: 'FILL', ...change }],
      });
      return (await listSetAside(pool, { ...key, decided: false, limit: 1 }))[0]!.id;
    },
    importTrade: async (change: Partial<StatementTrade> = {}) => {
      const lines = () => Readable.from([{ trade: { ...trade, busted: false, ...change }, place: 'line 1' }]);
      await importStatement(pool, { source: 'MAIN', name: accountId, importedBy: 'test', lines });
      return (await findBreak())!.id;
    },
  };
}

test('both adoptions name the adjustment, which corrects position and cash and ends the exits', async () => {
  const { pool, accountId, executedAt, client, park, importTrade, findBreak, settle } = await setup();
  const parked = await park();
  const id = await importTrade();
  expect(await countParkedHeldFills(pool)).toBe(1);
  expect((await postAsOperator(`executions/${parked}/adopt`)).json).toMatchObject({
    detail: expect.stringContaining(ADVICE) as unknown,
  });
  await expect(tekil('reconcile', `adopt ${id}`)).rejects.toThrow(ADVICE);
  expect(await findBreak()).toMatchObject({ proposal: null });

  const terms = `--symbol ACME --kind OTHER --quantity -100 --price 97 --source MAIN --at ${executedAt}`;
  await tekil('positions', `adjust --id liq-1 --account ${accountId} ${terms}`);
  await tekil('positions', 'book liq-1', 'bob');
  expect(await countParkedHeldFills(pool)).toBe(0);
  await tekil('executions', `discard ${parked}`);
  for (const by of ['ann', 'bob']) await tekil('reconcile', `accept ${id}`, by);
  await wakeByPositions(pool);
  expect((await client.get('/v1/positions/ACME')).json).toMatchObject({ quantity: '0' });
  expect(await balancesOf(pool, accountId)).toEqual({ USD: '-300' });
  expect([await settle(), await findBreak()]).toEqual([[], undefined]);
});

test.each<[string, Partial<StatementTrade>, string]>([
  ['does not exist', {}, ADVICE],
  ['has another side', { clientOrderId: 'g:entry:1' }, 'is a sell, but the order is a buy'],
  [
    'has another symbol',
    { clientOrderId: 'g:sl:1', symbol: 'OTHER' },
    'is for OTHER, but the order is for ACME',
  ],
])('both routes refuse to adopt a trade whose order %s', async (_, change, fault) => {
  const id = await (await setup()).importTrade(change);
  const detail: unknown = expect.stringContaining(fault);
  expect((await postAsOperator(`differences/${id}/adopt`)).json).toMatchObject({
    code: 'DECISION_IMPOSSIBLE',
    detail,
  });
  expect((await postAsOperator('differences/adopt', { ids: [id] })).json).toEqual({
    differences: [],
    refusals: [{ id, detail }],
  });
});

test('a break whose adoption by an earlier release has booked nothing can be accepted', async () => {
  const { pool, importTrade, findBreak } = await setup();
  const id = await importTrade();
  const proposal = { decision: 'adopt', reason: 'liquidated', by: 'ann', at: new Date().toISOString() };
  await pool.query('update statement_differences set proposal = $2, decision = $3 where id = $1', [
    id,
    proposal,
    { ...proposal, consentBy: 'bob' },
  ]);
  await expect(tekil('reconcile', `adopt ${id}`, 'bob')).rejects.toThrow(ADVICE);
  await tekil('reconcile', `accept ${id}`);
  expect(await findBreak()).toMatchObject({ decision: null });
  await tekil('reconcile', `accept ${id}`, 'bob');
  expect(await findBreak()).toBeUndefined();
});

test('a discarded fill, a fill in another symbol and an acknowledgement do not page', async () => {
  const { pool, park } = await setup();
  await tekil('executions', `discard ${await park()}`);
  await park({ executionId: 'other', symbol: 'OTHER' });
  await park({ type: 'NEW' });
  expect(await countParkedHeldFills(pool)).toBe(0);
});
