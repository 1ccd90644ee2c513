import { hash } from 'node:crypto';
import { orderRequestBody } from '../../src/contracts/order-api';
import { requestHash } from '../../src/domain/content-hash';
import type { OrderRequest } from '../../src/domain/order';
import { differingFields, REQUEST_FIELDS } from '../../src/domain/request-fields';

const body = {
  clientOrderId: 'A-1',
  symbol: 'EURUSD',
  side: 'buy',
  quantity: '1',
  type: 'limit',
  limitPrice: '1.0845',
  timeInForce: 'gtc',
};

/** Goes through JSON, like a request, so a change to `undefined` removes the field. */
const requestOf = (change: Record<string, unknown> = {}): OrderRequest => ({
  accountId: 'acme',
  ...orderRequestBody.parse(JSON.parse(JSON.stringify({ ...body, ...change }))),
});

const hashOf = (change: Record<string, unknown> = {}): string => requestHash(requestOf(change));

describe('the request hash', () => {
  test.each(['1', '1.0', '1.00'])('quantity %s gives the same hash', (quantity) => {
    expect(hashOf({ quantity })).toBe(hashOf());
  });

  // https://github.com/aws-powertools/powertools-lambda-python/issues/638
  test('the order of the fields does not matter', () => {
    const reordered = Object.fromEntries(Object.entries(body).toReversed());
    expect(requestHash({ accountId: 'acme', ...orderRequestBody.parse(reordered) })).toBe(hashOf());
  });

  test('quantities 1 and 10 give different hashes', () => {
    expect(hashOf({ quantity: '10' })).not.toBe(hashOf());
  });

  test.each([
    { symbol: 'GBPUSD' },
    { side: 'sell' },
    { quantity: '2' },
    { type: 'market', limitPrice: undefined },
    { limitPrice: '1.0846' },
    { stopPrice: '1.08' },
    { timeInForce: 'day' },
    { timeInForce: 'gtd', expireAt: '2030-01-01T00:00:00Z' },
  ])('%j gives a different hash', (change) => {
    expect(hashOf(change)).not.toBe(hashOf());
  });

  test.each([
    ['.120999', '.12'],
    ['.000001', ''],
  ])('an expireAt with %s seconds is cut to milliseconds', (written, cut) => {
    const hashAt = (fraction: string) =>
      hashOf({ timeInForce: 'gtd', expireAt: `2030-01-01T00:00:00${fraction}Z` });
    expect(hashAt(written)).toBe(hashAt(cut));
    expect(() => hashAt('x')).toThrow('RFC 3339');
  });

  test('the time zone of expireAt does not matter', () => {
    const utc = { timeInForce: 'gtd', expireAt: '2030-01-01T00:00:00Z' };
    expect(hashOf({ ...utc, expireAt: '2030-01-01T02:00:00.000+02:00' })).toBe(hashOf(utc));
  });

  // Computed with sha256sum from ["EURUSD","buy","1","limit","1.0845","gtc",null].
  test('never changes, because stored hashes are compared with it', () => {
    expect(hashOf()).toBe('cc714563b8921327d36b9794415c81afb825ec30445a4cabf4c05765c867a2b3');
  });

  test('keeps the places of the optional fields', () => {
    const expireAt = '2026-01-01T00:00:00Z';
    const request = { ...requestOf(), reduceOnly: true, venue: 'b', stopPrice: '1.08', expireAt };
    const text = `["EURUSD","buy","1","limit","1.0845","gtc","${expireAt}","1.08",{"venue":"b"},{"reduceOnly":true},{"closeOut":true}]`;
    expect(requestHash({ ...request, closeOut: true })).toBe(hash('sha256', text));
    expect(hashOf({ reduceOnly: false })).toBe(hashOf());
  });

  test('has only one optional field without its name, so that none is taken for another', () => {
    const bare = Object.entries(REQUEST_FIELDS).filter(([, { hashed }]) => hashed === 'bare');
    expect(bare.map(([field]) => field)).toEqual(['stopPrice']);
  });

  test('the fields in which two requests differ are named', () => {
    const other = requestOf({ quantity: '10', side: 'sell', stopPrice: '1.08' });
    expect(differingFields(requestOf(), other)).toEqual(['side', 'quantity', 'stopPrice']);
  });
});
