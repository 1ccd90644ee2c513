import { z } from 'zod';
import { SUBJECTS } from '../../src/http/api';
import { OPERATOR_PREFIX, type Operation } from '../../src/http/operation';
import { startHttpApi, type HttpApi, type HttpClient } from '../support/http-api';

const OPERATIONS = SUBJECTS.flatMap((subject) => Object.values(subject));
const ODD_VALUES = [
  'Þ –',
  '\u0000',
  '-1',
  '9'.repeat(30),
  'a'.repeat(300),
  '2026-02-30',
  '0000-01-01',
  '0001-01-01',
  '9999-12-31',
];
const FITTING: Record<string, string> = {
  accountId: 'acme',
  symbol: 'EURUSD',
  currency: 'USD',
  day: '2026-03-13',
  month: '2026-02',
  from: '2026-03-12',
  to: '2026-03-13',
};

let api: HttpApi;
let trader: HttpClient;
let operator: HttpClient;
beforeAll(async () => {
  api = await startHttpApi();
  trader = await api.client('acme');
  operator = await api.client('desk', 'operator', { mayMoveMoney: true });
});
afterAll(() => api.stop());

/** The client also checks each answer against the OpenAPI document. */
async function statusOf(operation: Operation<never>, params: object, query: Record<string, string> = {}) {
  const { method, path, body } = operation;
  const values: Record<string, string> = { ...FITTING, ...params };
  const filled = path.replaceAll(/\{(\w+)\}/g, (_, name: string) => encodeURIComponent(values[name] ?? '1'));
  const sent = body && {
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify(body.example),
  };
  const client = path.startsWith(OPERATOR_PREFIX) ? operator : trader;
  return (await client.call(method, `${filled}?${new URLSearchParams(query).toString()}`, sent)).status;
}

test.each(ODD_VALUES)('%j in a path is refused unless it fits, and breaks nothing', async (value) => {
  const wrong = [];
  for (const operation of OPERATIONS) {
    for (const [name, field] of Object.entries<z.ZodType>(operation.params?.shape ?? {})) {
      const status = await statusOf(operation, { [name]: value });
      const isRight = field.safeParse(value).success ? status < 500 : [400, 404].includes(status);
      if (!isRight) wrong.push(`${operation.route}, ${name}: ${status}`);
    }
  }
  expect(wrong).toEqual([]);
});

test.each(ODD_VALUES)('%j in a query breaks nothing', async (value) => {
  const wrong = [];
  for (const operation of OPERATIONS) {
    if (operation.query === undefined || operation.answer.isStream === true) continue;
    const { properties = {}, required = [] } = z.toJSONSchema(operation.query, { io: 'input' });
    const others = Object.fromEntries(required.map((name) => [name, FITTING[name] ?? '1']));
    for (const name of Object.keys(properties)) {
      const status = await statusOf(operation, {}, { ...others, [name]: value });
      if (status >= 500) wrong.push(`${operation.route}, ${name}: ${status}`);
    }
  }
  expect(wrong).toEqual([]);
});

test('a refusal names the part of the path', async () => {
  const answers = await Promise.all([
    operator.get('/v1/operator/accounts/a%20b/snapshot'),
    operator.get('/v1/operator/orders/acme/a%20b'),
  ]);
  expect(answers.map(({ json }) => json)).toMatchObject([
    { code: 'INVALID_REQUEST', errors: [{ field: 'accountId' }] },
    { code: 'ORDER_NOT_FOUND', detail: expect.stringContaining('clientOrderId must be') as string },
  ]);
});
