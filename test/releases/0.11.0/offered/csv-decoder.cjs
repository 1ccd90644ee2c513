'use strict';

/**
 * Decodes the quotes of a fictional venue. Each message is one line of ASCII text:
 *
 *   Q,<symbol>,<bid>,<ask>,<microseconds since 1970>    a price; snapshots begin with F
 *   S,<text>                                            a status message without a price
 */
const QUOTE_TYPES = { Q: 'tick', F: 'snapshot' };
const SYMBOL = /^[A-Za-z0-9][A-Za-z0-9._/#-]{0,31}$/;
const PRICE = /^-?\d{1,12}(\.\d{1,12})?$/;
const MICROS = /^\d{16}$/;

const unread = (fault) => ({ kind: 'unread', fault });

const decoder = {
  faults: ['type', 'fields', 'symbol', 'price', 'time'],

  decode(message) {
    const fields = message.toString('latin1').split(',');
    const [type, symbol, bid, ask, micros] = fields;
    if (type === 'S') return { kind: 'no_quote' };
    const kind = QUOTE_TYPES[type];
    // A message of an unknown type may be a price, so this must not return `no_quote`.
    if (kind === undefined) return unread('type');
    if (fields.length !== 5) return unread('fields');
    if (!SYMBOL.test(symbol)) return unread('symbol');
    if (!PRICE.test(bid) || !PRICE.test(ask)) return unread('price');
    if (!MICROS.test(micros)) return unread('time');
    return { kind, symbol, bid: Number(bid), ask: Number(ask), sourceTimeMs: Number(micros) / 1000 };
  },
};

module.exports = { decoder };
