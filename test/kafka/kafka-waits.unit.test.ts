import assert from 'node:assert/strict';
import { isKafkaAway } from '../../src/kafka/errors';
import { limitLogin } from '../../src/kafka/login';

type ErrorClass = new (reason: Error | string, details?: object) => Error;
const errors = jest.requireActual<Record<string, ErrorClass>>('kafkajs/src/errors');
const { createErrorFromCode } = jest.requireActual<{ createErrorFromCode: (code: number) => Error }>(
  'kafkajs/src/protocol/error',
);

/** An answer of a broker, in each form in which kafkajs reports it. */
function formsOf(code: number): Error[] {
  const answer = createErrorFromCode(code);
  return [
    answer,
    new errors['KafkaJSNumberOfRetriesExceeded']!(answer, {}),
    new Error('no topics', {
      cause: new errors['KafkaJSAggregateError']!('Topic creation errors', [answer]),
    }),
  ];
}

describe('a starting process', () => {
  const named = (codes: number[]) => codes.map((code) => [createErrorFromCode(code).message, code] as const);

  test.each(named([5, 6, 7, 8, 9, 13, 14, 15, 16, 19, 20, 27, 41, 56, 72, 74, 75, 78, 88]))(
    'waits after the answer: %s',
    (_, code) => {
      expect(formsOf(code).map(isKafkaAway)).toEqual([true, true, true]);
    },
  );

  test.each(named([3, 17, 29, 30, 31, 33, 38, 40, 44, 58]))('ends after the answer: %s', (_, code) => {
    expect(formsOf(code).map(isKafkaAway)).toEqual([false, false, false]);
  });

  test.each(named([16, 25, 27]))('waits if joining a group has failed with: %s', (_, code) => {
    expect(isKafkaAway(new errors['KafkaJSError']!(createErrorFromCode(code)))).toBe(true);
  });

  test.each([
    ['SASL PLAIN authentication failed: Closed connection', true],
    ['SASL OAUTHBEARER authentication failed: Not connected', true],
    ['SASL SCRAM SHA512 authentication failed: Connection error: read ECONNRESET', true],
    ['SASL PLAIN authentication failed: Authentication failed: Invalid username or password', false],
  ])('tells a lost login from a refused one: %s', (text, waits) => {
    expect(isKafkaAway(new errors['KafkaJSSASLAuthenticationError']!(text))).toBe(waits);
  });
});

describe('a login with a token', () => {
  beforeEach(() => void jest.useFakeTimers());
  afterEach(() => void jest.useRealTimers());

  const HOUR_MS = 3_600_000;

  /** Each call of the provider takes `delayMs`. */
  function setup(delayMs: number) {
    const provide = jest.fn(
      () => new Promise<{ value: string }>((resolve) => setTimeout(resolve, delayMs, { value: 'token' })),
    );
    const client = new AbortController();
    const login = limitLogin({ mechanism: 'oauthbearer', oauthBearerProvider: provide }, client.signal);
    assert(login.mechanism === 'oauthbearer');
    return { provide, client, outcome: login.oauthBearerProvider().catch((error: unknown) => error) };
  }

  test.each([
    [4_000, 1],
    [22_000, 5],
  ])('succeeds if each call takes %i ms', async (delayMs, calls) => {
    const { provide, outcome } = setup(delayMs);
    await jest.runAllTimersAsync();
    expect(await outcome).toEqual({ value: 'token' });
    expect(provide).toHaveBeenCalledTimes(calls);
  });

  test('fails as an outage if no call is answered', async () => {
    const { outcome } = setup(HOUR_MS);
    await jest.runAllTimersAsync();
    expect(String(await outcome)).toContain('no token within 30000 ms');
    expect(isKafkaAway(await outcome)).toBe(true);
  });

  test('makes no further call after its client was closed', async () => {
    const { provide, client } = setup(HOUR_MS);
    client.abort();
    await jest.runAllTimersAsync();
    expect(provide).toHaveBeenCalledTimes(1);
  });
});
