import { registerMargin } from '../../src/cli/margin';
import { Tekil } from '../../src/client/tekil';
import { startHttpApi, type HttpApi, type HttpClient } from '../support/http-api';
import { runTekil } from '../support/run-tekil';
import { createTestDatabase } from '../support/test-database';
import { Market } from './market';

let api: HttpApi;
let url: string;
let observer: HttpClient;
let accountId: string;
beforeAll(async () => {
  const database = await createTestDatabase();
  ({ url } = database);
  api = await startHttpApi({}, database);
  observer = await api.client('desk', 'observer');
  const market = await Market.open(api.pool);
  ({ accountId } = await market.accountA());
  await market.accountA();
  await market.hold({ EURUSD: '1.069/1.071' });
  await market.closeOut();
});
afterAll(() => api.stop());

const HISTORY = [
  {
    type: 'CLOSING_ORDER',
    detail: {
      clientOrderId: 'close-out:EURUSD:1',
      equity: '4000',
      bestCase: { equity: '4200', maintenanceMargin: '4284' },
      bands: { EURUSD: { low: '1.069', high: '1.071', isDoubtful: false } },
    },
  },
  { type: 'MARGIN_CHANGED', detail: { level: 'CLOSE_OUT', previousLevel: 'MARGIN_CALL' } },
  { type: 'MARGIN_CHANGED', detail: { level: 'MARGIN_CALL', previousLevel: 'OK' } },
];

const read = async (query: string) => (await observer.get(`/v1/operator/margin/history?${query}`)).json;
const run = (...words: string[]) =>
  runTekil(registerMargin, ['margin', 'history', '--database-url', url, ...words]);

test('a client reads its own levels and closing orders, without the obstacles', async () => {
  const { key } = await api.client(accountId, 'read');
  const entries = [];
  for await (const each of new Tekil({ url: `http://127.0.0.1:${api.port}`, apiKey: key }).marginHistory())
    entries.push(each);
  expect(entries).toMatchObject(HISTORY);
  expect(entries[0]).not.toHaveProperty('detail.passedOver');
});

test('an operator reads them in pages', async () => {
  const first = await read(`accountId=${accountId}&limit=1`);
  expect(first).toMatchObject({ entries: [{ detail: { passedOver: [] } }] });
  expect(await read(`accountId=${accountId}&cursor=${String(first['nextCursor'])}`)).toMatchObject({
    entries: HISTORY.slice(1),
    nextCursor: null,
  });
});

test('the command prints them as CSV or JSON', async () => {
  expect(JSON.parse((await run('--account', accountId, '--json')).out)).toMatchObject(HISTORY);
  const { out } = await run('--account', accountId);
  expect(out.replaceAll(/^[^,]+,/gm, '').split('\n')).toEqual([
    'type,level,currency,equity,initialMargin,maintenanceMargin,clientOrderId,side,quantity',
    'CLOSING_ORDER,,USD,4000,8560,4280,close-out:EURUSD:1,sell,200000',
    'MARGIN_CHANGED,CLOSE_OUT,USD,4000,8560,4280,,,',
    'MARGIN_CHANGED,MARGIN_CALL,USD,4000,8560,4280,,,',
  ]);
});

test('a missing account or a wrong cursor is named', async () => {
  await expect(run()).rejects.toThrow('--account is required');
  expect(await read('')).toMatchObject({ errors: [{ field: 'accountId' }] });
  expect(await read('accountId=a&cursor=YQ')).toMatchObject({ errors: [{ field: 'cursor' }] });
});
