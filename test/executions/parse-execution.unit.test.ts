import { MAX_EVENT_BYTES, parseExecution } from '../../src/kafka/parse-execution';
import { aMessage, anAcknowledgement, anEvent } from '../support/execution-events';

function textMessage(text: string) {
  return aMessage(anEvent(), { value: Buffer.from(text) });
}

function faultOf(message: Parameters<typeof parseExecution>[0]): string {
  const parsed = parseExecution(message);
  return parsed.kind === 'malformed' ? parsed.fault : 'no fault';
}

describe('parsing an execution', () => {
  test('a valid event is normalised', () => {
    const event = anEvent({ side: '1', quantity: '1.50', executedAt: '2026-03-14T10:26:53.589000+01:00' });
    expect(parseExecution(aMessage(event))).toEqual({
      kind: 'execution',
      execution: { ...anEvent(), quantity: '1.5', executedAt: '2026-03-14T09:26:53.589Z' },
      contentHash: expect.stringMatching(/^[0-9a-f]{64}$/) as string,
    });
  });

  test('a source that may not use the topic is malformed', () => {
    const message = aMessage(anEvent({ source: 'VENUE-B' }));
    expect(parseExecution(message, ['VENUE-A', 'VENUE-B'])).toMatchObject({ kind: 'execution' });
    expect(parseExecution(message, ['VENUE-A'])).toMatchObject({
      kind: 'malformed',
      fault: 'source must be VENUE-A on this topic; it is VENUE-B',
    });
  });

  test('a NEW event has neither quantity nor price', () => {
    expect(parseExecution(aMessage(anAcknowledgement())).kind).toBe('execution');
    expect(faultOf(aMessage(anEvent({ type: 'NEW' })))).toContain('quantity must be left out for type NEW');
  });

  test('the content hash ignores key order, white space, spellings of the side and trailing zeros', () => {
    const { source, ...rest } = anEvent({ quantity: '1.0', side: 'BUY' });
    const reordered = parseExecution(textMessage(JSON.stringify({ ...rest, source }, null, 3)));
    const plain = parseExecution(aMessage(anEvent()));
    expect(reordered).toEqual(plain);
  });

  test('a different price changes the content hash', () => {
    const first = parseExecution(aMessage(anEvent()));
    const second = parseExecution(aMessage(anEvent({ price: '1.0846' })));
    expect(first.kind === 'execution' && second.kind === 'execution').toBe(true);
    expect(second).not.toHaveProperty('contentHash', first.kind === 'execution' && first.contentHash);
  });
});

describe('a malformed message', () => {
  test.each([
    ['a tombstone', aMessage(anEvent(), { value: null }), /no value \(a tombstone\)/],
    ['an empty value', textMessage(''), /not JSON/],
    ['truncated JSON', textMessage('{"source":'), /not JSON/],
    ['a byte order mark', textMessage('\ufeff' + JSON.stringify(anEvent())), /not JSON/],
    ['invalid UTF-8', aMessage(anEvent(), { value: Buffer.from([0x7b, 0xff, 0x7d]) }), /UTF-8/],
    ['a JSON array', textMessage('[1]'), /\(body\)/],
    ['JSON null', textMessage('null'), /\(body\)/],
    ['JSON nested 100,000 levels deep', textMessage('['.repeat(100_000)), /not JSON/],
    [
      'a value above the limit',
      aMessage(anEvent(), { value: Buffer.alloc(MAX_EVENT_BYTES + 1, ' ') }),
      /1048577 bytes; the maximum is 1048576/,
    ],
    ['an unknown field', textMessage(JSON.stringify({ ...anEvent(), lastQty: '1' })), /lastQty/],
    ['an unknown type', textMessage(JSON.stringify({ ...anEvent(), type: 'SUSPENDED' })), /^type /],
    [
      'an id as a JSON number beyond 2^53',
      textMessage(JSON.stringify(anEvent()).replace('"E-1"', '9007199254740993')),
      /executionId must be a string; a JSON number is refused/,
    ],
    ['a quantity as a JSON number', textMessage(JSON.stringify({ ...anEvent(), quantity: 1 })), /double/],
    [
      'a side that is a property of every object',
      aMessage(anEvent({ side: 'constructor' })),
      /side must be "buy" or "sell"/,
    ],
    ['a quantity of zero', aMessage(anEvent({ quantity: '0' })), /quantity must be above zero/],
    ['a negative quantity', aMessage(anEvent({ quantity: '-1' })), /quantity must be above zero/],
    ['a time without a zone', aMessage(anEvent({ executedAt: '2026-03-14T09:26:53' })), /executedAt/],
    ['a duplicate key', textMessage('{"price":"9",' + JSON.stringify(anEvent()).slice(1)), /duplicate key/],
    [
      'a duplicate key, once with an escape sequence',
      textMessage('{"pric\\u0065":"9",' + JSON.stringify(anEvent()).slice(1)),
      /duplicate key/,
    ],
    ['a reason with U+0000', aMessage(anEvent({ reason: 'a\0b' })), /reason/],
    ['an id with an unpaired surrogate', aMessage(anEvent({ executionId: 'a\ud800' })), /executionId/],
    ['no key', aMessage(anEvent(), { key: null }), /key must be order:acme:order-1; it is missing/],
    [
      'an empty key',
      aMessage(anEvent(), { key: Buffer.alloc(0) }),
      /key must be order:acme:order-1; it is ""/,
    ],
    [
      'the key of another order',
      aMessage(anEvent(), { key: Buffer.from('order:acme:order-2') }),
      /it is "order:acme:order-2"/,
    ],
  ])('has a fault that names the problem: %s', (_, message, fault) => {
    expect(faultOf(message)).toMatch(fault);
  });

  test('a __proto__ key is an unknown field and pollutes no prototype', () => {
    const text = '{"__proto__":{"side":"sell"},' + JSON.stringify(anEvent()).slice(1);
    expect(parseExecution(textMessage(text)).kind).toBe('malformed');
    expect(Object.prototype).not.toHaveProperty('side');
  });

  test('strings that look like keys are not counted as keys', () => {
    const event = anEvent({ reason: '"price": "9", \\"x\\":', venueOrderId: ':":' });
    expect(parseExecution(aMessage(event)).kind).toBe('execution');
  });

  test('readable identifying fields of a malformed event are kept', () => {
    const parsed = parseExecution(aMessage(anEvent({ quantity: '0' })));
    expect(parsed).toHaveProperty('fields', {
      source: 'SIM',
      type: 'FILL',
      executionId: 'E-1',
      accountId: 'acme',
      clientOrderId: 'order-1',
    });
  });

  test('the fault of a hostile message is truncated', () => {
    const many = Object.fromEntries(Array.from({ length: 20_000 }, (_, n) => [`field-${n}`, n]));
    expect(faultOf(textMessage(JSON.stringify({ ...anEvent(), ...many }))).length).toBeLessThanOrEqual(2_000);
  });
});
