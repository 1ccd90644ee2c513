// runs: system
import { registerReconcile } from '../../src/cli/reconcile';
import { importStatementFile } from '../../src/db/reconciliation/import-statement-file';
import { startHttpApi, type HttpApi } from '../support/http-api';
import { runTekil } from '../support/run-tekil';
import { createTestDatabase, type TestDatabase } from '../support/test-database';

const TRADES = 9_999;
const PAGE = 200;

describe('a statement with 10,000 differences', () => {
  let database: TestDatabase;
  let api: HttpApi;
  beforeAll(async () => {
    database = await createTestDatabase();
    api = await startHttpApi({}, database);
    const trades = Array.from({ length: TRADES }, (_, index) => ({
      ...{ executionId: `E-${index}`, accountId: 'acme', symbol: 'EURUSD', side: 'buy', quantity: '1' },
      ...{ price: '1.1', executedAt: '2026-03-14T09:26:53Z' },
    }));
    const position = { accountId: 'acme', symbol: 'EURUSD', position: '5' };
    const file = Buffer.from([...trades, position].map((line) => JSON.stringify(line)).join('\n'));
    const statement = { source: 'BROKER', name: 'a test', importedBy: 'test', file: () => [file] };
    expect(await importStatementFile(database.pool, statement)).toMatchObject({
      trades: TRADES,
      positions: 1,
    });
  });
  afterAll(() => api.stop());

  test('is listed to the last one by the command and page by page by the API, which also counts them', async () => {
    const { out } = await runTekil(registerReconcile, ['reconcile', 'list', '--database-url', database.url]);
    expect(out.split('\n').filter((line) => /^\d+ {2}(MISSING_HERE|POSITION) /.test(line))).toHaveLength(
      10_000,
    );

    const operator = await api.client('ops', 'operator');
    const { json: overview } = await operator.get('/v1/operator/overview');
    expect(overview['tasks']).toMatchObject([{ kind: 'differences', count: 10_000 }]);
    const path = `/v1/operator/differences?limit=${PAGE}`;
    const ids = new Set<string>();
    let cursor: string | null = '';
    while (cursor !== null) {
      const { json } = await operator.get(`${path}${cursor === '' ? '' : `&cursor=${cursor}`}`);
      for (const { id } of json['differences'] as readonly { id: string }[]) ids.add(id);
      cursor = json['nextCursor'] as string | null;
    }
    expect(ids.size).toBe(10_000);
    const { json: positions } = await operator.get(`${path}&kind=POSITION`);
    expect(positions['differences']).toHaveLength(1);
  });
});
