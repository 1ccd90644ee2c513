import {
  encodeEndOfSession,
  encodeMoldPacket,
  parseMoldPacket,
  type MoldFault,
} from '../../src/quotes/feed/moldudp64';
import { vector } from './quote-feed-vectors';

const SESSION = 'TEKIL01';
const text = (...messages: string[]) => messages.map((message) => Buffer.from(message));
const packet = (...messages: string[]) => encodeMoldPacket(SESSION, 7n, text(...messages));

/** A valid packet after `change`, which may modify it or return another one. */
const damaged = (change: (datagram: Buffer) => Buffer | undefined): Buffer => {
  const datagram = packet('one', 'two');
  return change(datagram) ?? datagram;
};

describe('a MoldUDP64 packet', () => {
  test('contains numbered messages, which may be empty', () => {
    expect(parseMoldPacket(packet('one', '', 'three'))).toEqual({
      kind: 'messages',
      session: SESSION,
      sequence: 7n,
      messages: text('one', '', 'three'),
    });
  });

  test('is a heartbeat if it has no messages', () => {
    expect(parseMoldPacket(packet())).toEqual({ kind: 'heartbeat', session: SESSION, sequence: 7n });
  });

  test('can end the session', () => {
    const end = encodeEndOfSession(SESSION, 8n);
    expect(parseMoldPacket(end)).toEqual({ kind: 'end', session: SESSION, sequence: 8n });
  });

  test('preserves 64-bit numbers', () => {
    const sequence = 2n ** 64n - 2n;
    expect(parseMoldPacket(encodeMoldPacket(SESSION, sequence, text('last')))).toMatchObject({ sequence });
  });

  test('is encoded and parsed as in docs/quote-feed.md', () => {
    const messages = [vector('tick'), vector('snapshot')];
    expect(parseMoldPacket(vector('packet'))).toEqual({
      kind: 'messages',
      session: SESSION,
      sequence: 1n,
      messages,
    });
    expect(encodeMoldPacket(SESSION, 1n, messages)).toEqual(vector('packet'));
    expect(encodeMoldPacket(SESSION, 3n, [])).toEqual(vector('heartbeat'));
    expect(encodeEndOfSession(SESSION, 3n)).toEqual(vector('end'));
  });
});

describe('a malformed datagram is reported with its fault', () => {
  const faults: Readonly<Record<string, readonly [MoldFault, Buffer]>> = {
    'an empty datagram': ['short', Buffer.alloc(0)],
    'a header without its last byte': ['short', packet().subarray(0, 19)],
    'a message that runs past the end': ['truncated_block', damaged((whole) => whole.subarray(0, -1))],
    'a truncated length': ['truncated_block', packet('one', '').subarray(0, -1)],
    'fewer messages than the count': ['truncated_block', damaged((whole) => void whole.writeUInt16BE(3, 18))],
    'more messages than the count': ['trailing_bytes', damaged((whole) => void whole.writeUInt16BE(1, 18))],
    'bytes after the last message': [
      'trailing_bytes',
      damaged((whole) => Buffer.concat([whole, Buffer.of(0)])),
    ],
    'a heartbeat with a body': ['heartbeat_with_body', damaged((whole) => void whole.writeUInt16BE(0, 18))],
    'an end with a body': ['heartbeat_with_body', damaged((whole) => void whole.writeUInt16BE(0xffff, 18))],
    'the largest 64-bit number': [
      'sequence_overflow',
      encodeMoldPacket(SESSION, 2n ** 64n - 1n, text('one')),
    ],
  };
  test.each(Object.entries(faults))('%s', (_, [fault, datagram]) => {
    expect(parseMoldPacket(datagram)).toEqual({ kind: 'malformed', fault });
  });
});

describe('encoding refuses', () => {
  test.each([
    ['a long session id', () => encodeMoldPacket('ELEVENCHARS', 1n, [])],
    ['a long message', () => encodeMoldPacket(SESSION, 1n, [Buffer.alloc(65_536)])],
    // The count 65,535 marks the end of the session.
    ['65535 messages', () => encodeMoldPacket(SESSION, 1n, new Array<Buffer>(65_535).fill(Buffer.alloc(0)))],
  ])('%s', (_, write) => {
    expect(write).toThrow(/too long|do not fit/);
  });
});
