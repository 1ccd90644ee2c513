// A decoder for Avro in Confluent's framing: a zero byte, the schema's id in four bytes, and the record.
// It needs the package avsc, and the registry's address in SCHEMA_REGISTRY_URL.
import avro from 'avsc';
import { plainDecimal } from 'tekil/fill-decoder';

const FRAME_BYTES = 5;
const REGISTRY_TIMEOUT_MS = 3_000;

/** Reads a `long` as text. A number can't hold an id of 19 digits. */
const exactLong = avro.types.LongType.__with({
  fromBuffer: (bytes) => String(bytes.readBigInt64LE()),
  toBuffer: (text) => {
    const bytes = Buffer.alloc(8);
    bytes.writeBigInt64LE(BigInt(text));
    return bytes;
  },
  fromJSON: String,
  toJSON: Number,
  isValid: (value) => typeof value === 'string',
  compare: (a, b) => Math.sign(Number(BigInt(a) - BigInt(b))),
});

/** Reads a `decimal` as text, with the scale of the writer's schema. */
class ExactDecimal extends avro.types.LogicalType {
  constructor(schema, options) {
    super(schema, options);
    this.scale = schema.scale ?? 0;
  }

  _fromValue(bytes) {
    const unscaled = BigInt.asIntN(8 * bytes.length, BigInt(`0x${bytes.toString('hex')}`));
    return plainDecimal(`${unscaled}E-${this.scale}`);
  }

  /** avsc copies a field's default by writing it. */
  _toValue(text) {
    const [whole, fraction = ''] = text.split('.');
    const size = this.underlyingType.size ?? 32;
    const unscaled = BigInt.asUintN(8 * size, BigInt(whole + fraction.padEnd(this.scale, '0')));
    return Buffer.from(unscaled.toString(16).padStart(2 * size, '0'), 'hex');
  }
}

const types = new Map();

/** Throws while the registry is away, so that the relay tries the message again. */
async function fetchType(id) {
  const response = await fetch(`${process.env.SCHEMA_REGISTRY_URL}/schemas/ids/${id}`, {
    signal: AbortSignal.timeout(REGISTRY_TIMEOUT_MS),
  });
  if (!response.ok) throw new Error(`the registry has answered ${response.status} for schema ${id}`);
  const { schema } = await response.json();
  return avro.Type.forSchema(JSON.parse(schema), {
    logicalTypes: { decimal: ExactDecimal },
    typeHook: (part) => ((part.type ?? part) === 'long' ? exactLong : undefined),
  });
}

function reportsOf(trade) {
  const time = new Date(parseInt(trade.ms, 10)).toJSON();
  const shared = { executionId: trade.id, accountId: trade.account, symbol: trade.ticker };
  const fill = {
    ...shared,
    type: 'FILL',
    clientOrderId: trade.order,
    side: trade.side,
    quantity: trade.qty,
    price: trade.px,
    executedAt: time,
  };
  if (trade.fee === null) return { executions: [fill] };
  const fee = {
    ...shared,
    kind: 'FEE',
    movementId: `${trade.id}:fee`,
    revision: 1,
    currency: trade.currency,
    // What the account pays is negative in Tekil.
    amount: trade.fee.startsWith('-') ? trade.fee.slice(1) : `-${trade.fee}`,
    occurredAt: time,
  };
  return { executions: [fill], movements: [fee] };
}

/** @type {import('tekil/fill-decoder').FillDecoder} */
export const decoder = {
  async decode({ value }) {
    if (value?.[0] !== 0 || value.length < FRAME_BYTES) return { unread: "not in Confluent's framing" };
    const id = value.readUInt32BE(1);
    if (!types.has(id)) types.set(id, await fetchType(id));
    try {
      return reportsOf(types.get(id).fromBuffer(value.subarray(FRAME_BYTES)));
    } catch (error) {
      return { unread: error.message };
    }
  },
};
