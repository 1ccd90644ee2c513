import { createRequire } from 'node:module';
import { resolve } from 'node:path';
import { assert } from '../../domain/assert';
import { SYMBOL } from '../../domain/order';

/** The price in one message of a feed. docs/quote-decoders.md explains the fields to authors of decoders. */
export interface QuoteMessage {
  /** A snapshot states the whole price. In a `delta` feed a tick only changes the price before it. */
  readonly kind: 'tick' | 'snapshot';
  /** As in orders; matches `SYMBOL`. */
  readonly symbol: string;
  /** Finite. Quotes are compared and displayed but never booked, so doubles are precise enough. */
  readonly bid: number;
  readonly ask: number;
  /** When the source made the price, in milliseconds since 1970. May have a fraction. */
  readonly sourceTimeMs: number;
}

/** A message that certainly contains no price. */
export interface NoQuote {
  readonly kind: 'no_quote';
}

/** A message without a price that tells the source's time. In a quiet market, the times of prices say little about its clock. */
export interface ClockMessage {
  readonly kind: 'clock';
  /** When the source sent the message, in milliseconds since 1970. */
  readonly timeMs: number;
}

/** A message that may contain a price but could not be decoded. It is treated like a lost message. */
export interface UnreadMessage {
  readonly kind: 'unread';
  /** One of the decoder's `faults`. */
  readonly fault: string;
}

export type DecodedMessage = QuoteMessage | NoQuote | ClockMessage | UnreadMessage;

export interface QuoteDecoder {
  /** Every fault that `decode` can return. They become labels of `tekil_quote_ticks_total`. */
  readonly faults: readonly string[];
  /**
   * Decodes one message. It is also called for repeated messages, so the result must depend on the bytes alone. It must
   * not throw and must not keep the buffer.
   */
  readonly decode: (message: Buffer) => DecodedMessage;
}

/** Tekil's own quote message: 60 bytes, big-endian. docs/quote-feed.md has the layout. */
const MESSAGE_BYTES = 60;
const VERSION = 1;
const TICK = 0x54;
const SNAPSHOT = 0x53;
const SYMBOL_AT = 4;
const SYMBOL_BYTES = 32;
const SOURCE_TIME_AT = 36;
const BID_AT = 44;
const ASK_AT = 52;
const NANOS_PER_MICRO = 1_000n;
const MICROS_PER_MS = 1_000;

const TEKIL_FAULTS = ['length', 'version', 'symbol', 'price'] as const;
/** Shared, because most feeds send many such messages. */
const NO_QUOTE: NoQuote = Object.freeze({ kind: 'no_quote' });

/** Decodes Tekil's own quote message. Source times are cut to microseconds. */
export const tekilQuoteDecoder: QuoteDecoder = { faults: TEKIL_FAULTS, decode: decodeTekilMessage };

function decodeTekilMessage(message: Buffer): DecodedMessage {
  if (!mayBeQuote(message)) return NO_QUOTE;
  if (message[0] !== VERSION) return unread('version');
  if (message.length !== MESSAGE_BYTES) return unread('length');
  const symbol = message.toString('latin1', SYMBOL_AT, SYMBOL_AT + SYMBOL_BYTES).trimEnd();
  if (!SYMBOL.test(symbol)) return unread('symbol');
  const bid = message.readDoubleBE(BID_AT);
  const ask = message.readDoubleBE(ASK_AT);
  if (!Number.isFinite(bid) || !Number.isFinite(ask)) return unread('price');
  const micros = Number(message.readBigUInt64BE(SOURCE_TIME_AT) / NANOS_PER_MICRO);
  const kind = message[1] === TICK ? 'tick' : 'snapshot';
  return { kind, symbol, bid, ask, sourceTimeMs: micros / MICROS_PER_MS };
}

/** The type of a message with another version, or without a type byte, is unknown: it may be a quote. */
function mayBeQuote(message: Buffer): boolean {
  if (message.length < 2 || message[0] !== VERSION) return message.length > 0;
  return message[1] === TICK || message[1] === SNAPSHOT;
}

function unread(fault: (typeof TEKIL_FAULTS)[number]): DecodedMessage {
  return { kind: 'unread', fault };
}

export function encodeQuoteMessage(quote: QuoteMessage): Buffer {
  assert(SYMBOL.test(quote.symbol), () => `${JSON.stringify(quote.symbol)} is not a valid symbol`);
  const message = Buffer.alloc(MESSAGE_BYTES);
  message.writeUInt8(VERSION, 0);
  message.writeUInt8(quote.kind === 'tick' ? TICK : SNAPSHOT, 1);
  message.write(quote.symbol.padEnd(SYMBOL_BYTES, ' '), SYMBOL_AT, SYMBOL_BYTES, 'latin1');
  const micros = BigInt(Math.round(quote.sourceTimeMs * MICROS_PER_MS));
  message.writeBigUInt64BE(micros * NANOS_PER_MICRO, SOURCE_TIME_AT);
  message.writeDoubleBE(quote.bid, BID_AT);
  message.writeDoubleBE(quote.ask, ASK_AT);
  return message;
}

/** `QUOTE_DECODER` names a module that cannot be used. */
class DecoderError extends Error {
  override readonly name = 'DecoderError';
}

/** Faults become metric labels, so they are short words and there are few of them. */
const FAULT_NAME = /^[a-z][a-z0-9_-]{0,31}$/;
const MAX_FAULTS = 16;
/** Faults that Tekil reports for a custom decoder that throws or returns something invalid. */
const RESERVED_FAULTS = ['threw', 'unfit'];

/**
 * Returns the decoder that `QUOTE_DECODER` names: `tekil`, or the path of a module that exports `decoder`, relative to
 * the working directory. Exceptions and invalid results of such a decoder count as unread messages.
 * @throws {DecoderError} if the module cannot be loaded or does not export a decoder
 */
export function loadDecoder(setting: string): QuoteDecoder {
  if (setting === 'tekil') return tekilQuoteDecoder;
  const path = resolve(setting);
  return withValidation(exportedDecoder(loadModule(path), path));
}

function loadModule(path: string): unknown {
  try {
    return createRequire(__filename)(path) as unknown;
  } catch (cause) {
    const reason = cause instanceof Error ? cause.message : String(cause);
    throw new DecoderError(
      `QUOTE_DECODER must be "tekil" or the path of a module; ${path} cannot be loaded: ${reason}`,
      { cause },
    );
  }
}

function exportedDecoder(module: unknown, path: string): QuoteDecoder {
  const decoder = isObject(module) ? module['decoder'] : undefined;
  const requirement = violatedRequirement(decoder);
  if (requirement !== undefined) {
    throw new DecoderError(`QUOTE_DECODER: ${path} must export "decoder" ${requirement}`);
  }
  return decoder as QuoteDecoder;
}

function violatedRequirement(decoder: unknown): string | undefined {
  if (!isObject(decoder)) return 'as an object { faults, decode }';
  const { faults, decode } = decoder;
  if (typeof decode !== 'function') return 'with a function decode(message)';
  if (!Array.isArray(faults) || !faults.every(isFaultName) || faults.length > MAX_FAULTS) {
    return `with a list of at most ${MAX_FAULTS} faults that match ${FAULT_NAME.source}`;
  }
  const reserved = faults.find((fault) => RESERVED_FAULTS.includes(fault));
  return reserved === undefined ? undefined : `without the fault "${reserved}", which is reserved`;
}

function withValidation(decoder: QuoteDecoder): QuoteDecoder {
  const faults = [...decoder.faults];
  return {
    faults: [...faults, ...RESERVED_FAULTS],
    decode: (message) => {
      try {
        const result: unknown = decoder.decode(message);
        return isDecodedMessage(result, faults) ? result : { kind: 'unread', fault: 'unfit' };
      } catch {
        return { kind: 'unread', fault: 'threw' };
      }
    },
  };
}

function isDecodedMessage(result: unknown, faults: readonly string[]): result is DecodedMessage {
  if (!isObject(result)) return false;
  switch (result['kind']) {
    case 'no_quote':
      return true;
    case 'clock':
      return Number.isFinite(result['timeMs']);
    case 'unread':
      return faults.includes(result['fault'] as string);
    case 'tick':
    case 'snapshot':
      return hasValidPrice(result);
    default:
      return false;
  }
}

function hasValidPrice(result: Partial<Record<keyof QuoteMessage, unknown>>): boolean {
  const { symbol, bid, ask, sourceTimeMs } = result;
  return typeof symbol === 'string' && SYMBOL.test(symbol) && [bid, ask, sourceTimeMs].every(Number.isFinite);
}

function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null;
}

function isFaultName(value: unknown): value is string {
  return typeof value === 'string' && FAULT_NAME.test(value);
}
