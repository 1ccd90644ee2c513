import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { registerInstruments } from '../../src/cli/instruments';
import type { ReadLine } from '../../src/files/statements/statement-file';
import { listDifferences } from '../../src/db/reconciliation/differences';
import { createNameFinder } from '../../src/db/trading/instrument-names';
import type { Execution } from '../../src/domain/execution';
import { startHttpApi, type HttpApi, type HttpClient } from '../support/http-api';
import { importStatement } from '../reconciliation/import-statement';
import { anAcceptedOrder, anExecutionOf, applyTo, verdictsOf } from '../support/orders';
import { runTekil } from '../support/run-tekil';

const PATH = '/v1/operator/instrument-names';

describe('names of symbols', () => {
  let api: HttpApi;
  let operator: HttpClient;
  const folder = mkdtempSync(join(tmpdir(), 'tekil-names-'));
  beforeAll(async () => {
    api = await startHttpApi();
    operator = await api.client('ops', 'operator', { mayMoveMoney: true });
  });
  afterAll(async () => {
    rmSync(folder, { recursive: true });
    await api.stop();
  });

  const tekil = async (...words: readonly string[]): Promise<string> => {
    const databaseUrl = api.pool.options.connectionString ?? '';
    const all = ['instruments', 'names', ...words, '--database-url', databaseUrl];
    return (await runTekil(registerInstruments, all)).out;
  };
  const importLines = (...lines: readonly string[]): Promise<string> => {
    const file = join(folder, 'names.csv');
    writeFileSync(file, ['source,name,symbol,unit,priceStep', ...lines].join('\n'));
    return tekil('import', file);
  };
  const change = (body: object) =>
    operator.call('PATCH', PATH, {
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify({ reason: 'a test', ...body }),
    });

  test('are imported completely or not at all, and a new one replaces that of before', async () => {
    expect(await importLines('FIX,4001,EURUSD,10000,0.00005', 'FIX,4002,GBPUSD,10000,')).toBe(
      'imported 2 names',
    );
    await expect(importLines('FIX,1,EURUSD,,', 'FIX,2,EURUSD,,')).rejects.toThrow(
      'line 3: symbol occurs twice for its source',
    );
    await expect(importLines('FIX,1,EURUSD,0,')).rejects.toThrow('line 2: unit must be above zero');
    const name = { source: 'FIX', name: '5001', symbol: 'EURUSD', unit: '10000' };
    const others = [{ source: 'FIX', name: '4002', symbol: 'GBPUSD', unit: '10000' }];
    expect(await change({ names: [name] })).toMatchObject({
      status: 200,
      json: { names: [name, ...others] },
    });
    expect(await tekil('list')).toBe(
      'source,name,symbol,unit,quantityStep,priceStep\nFIX,5001,EURUSD,10000,,\nFIX,4002,GBPUSD,10000,,',
    );
    expect(await createNameFinder(api.pool)('EURUSD')).toEqual({ FIX: { name: '5001', unit: '10000' } });
    expect(await tekil('remove', '--source', 'FIX', '4002')).toBe('removed 4002');
    await expect(tekil('remove', '5001')).rejects.toThrow('every source has no name 5001');
    expect(await change({ removed: [{ source: 'FIX', name: '5001' }] })).toMatchObject({
      json: { names: [] },
    });
  });

  test('lead executions to their order, also after a renaming', async () => {
    await importLines('ACME,17,FB,,', ',FB,META,,');
    const order = await anAcceptedOrder(api.pool, { symbol: 'FB' });
    const fill = (change_: Partial<Execution>) =>
      anExecutionOf(order, 'FILL', { source: 'ACME', ...change_ });
    const renamed = fill({ symbol: 'META' });
    const verdicts = await verdictsOf(
      applyTo(api.pool, order, renamed, fill({ symbol: 'FB' }), fill({ symbol: 'MSFT' })),
    );
    expect(verdicts.toSorted()).toEqual(['applied', 'applied', 'wrong_order']);
    expect(await verdictsOf(applyTo(api.pool, order, renamed))).toEqual(['duplicate']);
    const { rows } = await api.pool.query(
      'select symbol, quantity::text from positions where account_id = $1',
      [order.request.accountId],
    );
    expect(rows).toEqual([{ symbol: 'FB', quantity: '2' }]);
  });

  test('are understood in statements, with lots', async () => {
    await importLines('BROKER,Euro,EURUSD,100000,', ',OLD,NEW,,');
    const [euro, old] = await Promise.all(
      [{ symbol: 'EURUSD', quantity: '2000' }, { symbol: 'OLD' }].map((terms) =>
        anAcceptedOrder(api.pool, terms),
      ),
    );
    const fills = [
      anExecutionOf(euro!, 'FILL', { source: 'BROKER', quantity: '2000' }),
      anExecutionOf(old!, 'FILL', { source: 'BROKER' }),
    ] as const;
    await applyTo(api.pool, euro!, fills[0]);
    await applyTo(api.pool, old!, fills[1]);
    const lines = fills.map(({ executionId, side, price = '', executedAt, accountId }, index) => {
      const [symbol = '', quantity = ''] = [
        ['Euro', '0.02'],
        ['NEW', '1'],
      ][index]!;
      const trade = { executionId, accountId, symbol, side, quantity, price, executedAt, busted: false };
      return { trade, place: `line ${index + 2}` };
    });
    const source = 'BROKER';
    await importStatement(api.pool, {
      ...{ source, name: 'a test', importedBy: 'test' },
      lines: () => Readable.from(lines) as AsyncIterable<ReadLine>,
    });
    expect(await listDifferences(api.pool, { source, closed: false, limit: 10 })).toEqual([]);
  });
});
