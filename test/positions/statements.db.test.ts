import { registerStatement } from '../../src/cli/statement';
import type { AcceptOrderCommand } from '../../src/contracts/order-messages';
import { startHttpApi, type HttpApi, type HttpClient } from '../support/http-api';
import { anAcceptedOrder, anExecutionOf, applyTo } from '../support/orders';
import { runTekil } from '../support/run-tekil';

describe("an account's books", () => {
  let api: HttpApi;
  let client: HttpClient;
  beforeAll(async () => {
    api = await startHttpApi();
    client = await api.client('acme');
    const order = (side: 'buy' | 'sell'): Promise<AcceptOrderCommand> =>
      anAcceptedOrder(api.pool, { accountId: 'acme', side });
    const [buy, sell] = [await order('buy'), await order('sell')];
    const trades = [
      { command: buy, quantity: '3', price: '1', day: '2026-03-10' },
      { command: sell, quantity: '1', price: '1.5', day: '2026-03-10' },
      { command: sell, quantity: '1', price: '3', day: '2026-03-12' },
    ];
    for (const [index, { command, quantity, price, day }] of trades.entries()) {
      const executionId = `trade "${index}", ${day}`;
      const executedAt = `${day}T12:00:00Z`;
      const fill = anExecutionOf(command, 'FILL', { executionId, quantity, price, executedAt });
      await applyTo(api.pool, command, fill);
      await api.pool.query('update position_changes set recorded_at = $1 where execution_id = $2', [
        executedAt,
        executionId,
      ]);
    }
  });
  afterAll(() => api.stop());

  const tekil = async (...words: readonly string[]): Promise<string[]> => {
    const scope = ['--account', 'acme', '--database-url', api.pool.options.connectionString ?? ''];
    return (await runTekil(registerStatement, ['statement', ...words, ...scope])).out.split('\n');
  };

  test('show the positions as they were at a time', async () => {
    const at = async (time: string) => (await client.get(`/v1/positions?at=${time}`)).json['positions'];
    expect(await at('2026-03-10T11:59:59Z')).toEqual([]);
    expect(await at('2026-03-11T00:00:00Z')).toMatchObject([{ quantity: '2', realisedProfit: '0.5' }]);
    expect(await at('2026-03-13T00:00:00Z')).toMatchObject([{ quantity: '1', realisedProfit: '2.5' }]);
  });

  test('show what was realised on each day', async () => {
    const profits = async (query: string) => (await client.get(`/v1/profits${query}`)).json;
    const later = { day: '2026-03-12', symbol: 'EURUSD', realisedProfit: '2' };
    const earlier = { day: '2026-03-10', symbol: 'EURUSD', realisedProfit: '0.5' };
    expect(await profits('')).toEqual({ profits: [later, earlier], nextCursor: null });
    expect(await profits('?from=2026-03-11')).toMatchObject({ profits: [later] });
    const first = await profits('?limit=1');
    expect(first).toMatchObject({ profits: [later] });
    expect(await profits(`?cursor=${String(first['nextCursor'])}`)).toMatchObject({ profits: [earlier] });
    expect((await client.get('/v1/profits?from=yesterday')).json).toMatchObject({
      errors: [{ field: 'from', message: 'must be a date such as "2026-03-14"' }],
    });
  });

  test('are printed as CSV', async () => {
    expect(await tekil('profits')).toEqual([
      'day,symbol,realisedProfit',
      '2026-03-12,EURUSD,2',
      '2026-03-10,EURUSD,0.5',
    ]);
    expect((await tekil('positions', '--at', '2026-03-11T00:00:00Z'))[1]).toMatch(
      /^acme,EURUSD,2,1,0.5,2026-03-10T12:00:00\.000000Z$/,
    );
    const fills = await tekil('fills', '--from', '2026-03-12T00:00:00Z');
    expect(fills).toHaveLength(2);
    expect(fills[0]).toMatch(/^source,executionId,clientOrderId,symbol,side,quantity,price,/);
    expect(fills[1]).toMatch(
      /^TEST,"trade ""2"", 2026-03-12",.*,EURUSD,sell,1,3,1,3,,2026-03-12T12:00:00\.000000Z,\S+Z,,order,,2,$/,
    );
  });
});
