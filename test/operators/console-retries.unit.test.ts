import { OutcomeUnknownError } from '../../src/client/outcome';
import * as connection from '../../src/client/connection';
import { sendChange } from '../../src/console/actions/retries';

jest.mock('../../src/client/connection', () => ({
  ...jest.requireActual<object>('../../src/client/connection'),
  send: jest.fn(),
}));

test('the console keeps the key of an unanswered change through a refusal, until it succeeds', async () => {
  const answer = { replayed: false, retryAfter: null };
  const send = jest
    .mocked(connection.send)
    .mockResolvedValueOnce({ cause: 'the connection was lost' })
    .mockResolvedValueOnce({ ...answer, status: 429, body: { code: 'RATE_LIMITED' } })
    .mockResolvedValue({ ...answer, status: 200, body: {} });
  const message = { method: 'POST', path: '/v1/operator/plans', body: { plan: 'retail' } };
  const press = () => sendChange({ url: '', headers: {} }, message, { timeoutMs: 1 });
  await expect(press()).rejects.toThrow(OutcomeUnknownError);
  for (let count = 0; count < 3; count += 1) await press();
  const keys = send.mock.calls.map(([{ headers }]) => headers['idempotency-key']);
  expect(keys.map((key) => key === keys[0])).toEqual([true, true, true, false]);
});
