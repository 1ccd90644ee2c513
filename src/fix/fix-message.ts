import { z } from 'zod';
import { decimal, decimalText } from '../domain/decimal';
import { canonicalTimestamp } from '../domain/timestamp';

const tag = z.string().regex(/^[1-9]\d{0,5}$/, 'must be the number of a FIX tag, such as "453"');

/** An entry of a repeating group. As a list of tags with their values, it keeps its order. */
const entryFields = z.union([z.record(tag, z.string()), z.array(z.tuple([tag, z.string()])).min(1)]);

/** Fields by their tags. A list is a repeating group, and `null` leaves out a field that is sent otherwise. */
export const extraFields = z
  .record(tag, z.union([z.string(), z.null(), z.array(entryFields).min(1)]))
  .default({});

export type ExtraFields = z.output<typeof extraFields>;

/** The text form of FIX messages. The engine adds and checks lengths, checksums and sequence numbers. */

const SOH = '\u0001';

/** The fields of the standard's groups in their order, by the tag of the count. A JSON object loses the order of such keys. */
const GROUP_ORDERS: Readonly<Record<string, readonly number[]>> = {
  78: [79, 661, 736, 467, 80],
  384: [372, 385],
  453: [448, 447, 452],
  555: [600, 601, 602, 603, 607, 608, 609, 764, 610, 611, 612, 616, 623, 624, 556],
  711: [311, 312, 309, 305, 462, 463, 310, 763, 313, 542, 315, 316, 308, 318],
};

/** A field to send: a value, or the entries of a repeating group. */
export type FixValue = string | readonly FixFields[];

/** The fields of a message by their tags, in the order in which they are sent. */
export type FixFields = ReadonlyMap<number, FixValue>;

/** A message that was received. If a tag repeats, because it belongs to a group, the first value counts. */
export class FixMessage {
  readonly text: string;
  readonly #values = new Map<number, string>();

  /** @param text one character for each byte */
  constructor(text: string) {
    // PostgreSQL can neither store nor look up a zero byte.
    this.text = text.replaceAll('\u0000', ' ');
    for (const field of this.text.split(SOH)) {
      const equals = field.indexOf('=');
      const [tag, value] = [Number(field.slice(0, equals)), field.slice(equals + 1)];
      if (equals > 0 && value !== '' && !this.#values.has(tag)) this.#values.set(tag, value);
    }
  }

  get(tag: number): string | undefined {
    return this.#values.get(tag);
  }

  /** The entries of a repeating group. Each begins with the tag that follows the count. */
  group(countTag: number): ReadonlyMap<number, string>[] {
    const entries: Map<number, string>[] = [];
    const start = this.text.indexOf(`${SOH}${countTag}=`) + 1;
    const fields = start === 0 ? [] : this.text.slice(start).split(SOH).slice(1);
    const firstTag = Number(fields[0]?.split('=')[0]);
    for (const field of fields) {
      const equals = field.indexOf('=');
      const tag = Number(field.slice(0, equals));
      if (tag === firstTag) entries.push(new Map());
      if (equals > 0) entries.at(-1)?.set(tag, field.slice(equals + 1));
    }
    return entries;
  }

  /** The first valid one of TransactTime, OrigSendingTime and SendingTime, in RFC 3339. */
  get time(): string | undefined {
    return isoTime(this.get(60)) ?? isoTime(this.get(122)) ?? isoTime(this.get(52));
  }

  /** The day of the event, such as `20260314`. It can be valid where the time of day isn't. */
  get day(): string {
    const days = [60, 122, 52].map((tag) => this.get(tag)?.slice(0, 8) ?? '');
    return days.find((day) => isoTime(`${day}-00:00:00`) !== undefined) ?? '';
  }

  /** True if the venue says that it may have sent the message before: PossDupFlag or PossResend. */
  get isRepeated(): boolean {
    return this.get(43) === 'Y' || this.get(97) === 'Y';
  }

  /** The venue's explanation: Text, or else EncodedText. */
  get reason(): string | undefined {
    const text = this.get(58) ?? this.get(355);
    return text === undefined ? undefined : readableText(text);
  }

  /** The message for people. */
  get readable(): string {
    return readableText(this.text);
  }
}

/** Decodes the venue's bytes as UTF-8, for people. A byte that isn't valid there becomes U+FFFD. */
export function readableText(text: string): string {
  return Buffer.from(text.replaceAll(SOH, '|'), 'latin1').toString('utf8');
}

/** Encodes a value as Latin-1 if that has all of its characters, and otherwise as UTF-8. One character is one byte. */
export function wireText(value: string): string {
  return /[\u0100-\uffff]/.test(value) ? Buffer.from(value).toString('latin1') : value;
}

/** Adds the fields that this venue wants, and removes those that it refuses. */
export function withExtras(fields: ReadonlyMap<number, FixValue>, extras: ExtraFields): FixFields {
  const all = new Map(fields);
  for (const [tag, value] of Object.entries(extras)) {
    if (value === null) all.delete(Number(tag));
    else if (typeof value === 'string') all.set(Number(tag), value);
    else
      all.set(
        Number(tag),
        value.map((entry) => groupEntry(tag, entry)),
      );
  }
  return all;
}

function groupEntry(countTag: string, entry: Record<string, string> | [string, string][]): FixFields {
  const order = GROUP_ORDERS[countTag] ?? [];
  const rank = (tag: string): number =>
    order.includes(Number(tag)) ? order.indexOf(Number(tag)) : order.length;
  const fields = Array.isArray(entry)
    ? entry
    : Object.entries(entry).toSorted(([a], [b]) => rank(a) - rank(b));
  return new Map(fields.map(([tag, value]) => [Number(tag), value]));
}

/** Formats fields for the engine. Each entry of a group is written as `453{`, its fields, and `}`. */
export function formatFields(fields: FixFields): string {
  return partsOf(fields).join(SOH);
}

function partsOf(fields: FixFields): string[] {
  return [...fields].flatMap(([tag, value]) =>
    typeof value === 'string'
      ? [`${tag}=${wireText(withoutControls(value))}`]
      : value.flatMap((entry) => [`${tag}{`, ...partsOf(entry), '}']),
  );
}

/** A separator within a value would add a field to the message. */
function withoutControls(value: string): string {
  // eslint-disable-next-line no-control-regex -- it removes them
  return value.replaceAll(/[\u0000-\u001f]/g, ' ');
}

/** Converts an RFC 3339 timestamp in UTC to `20260314-09:26:53.589`. FIX 4 knows milliseconds at most. */
export function fixTime(timestamp: string): string {
  const text = new Date(timestamp).toISOString();
  return `${text.slice(0, 10).replaceAll('-', '')}-${text.slice(11, 23)}`;
}

/** Converts `20260314-09:26:53.589` to RFC 3339; undefined if it isn't a time. */
export function isoTime(text: string | undefined): string | undefined {
  const [, year, month, day, time] =
    /^(\d{4})(\d\d)(\d\d)-(\d\d:\d\d:\d\d(?:\.\d{1,9})?)(?:(?<=\d{9})\d{3})?$/.exec(text ?? '') ?? [];
  const timestamp = `${year}-${month}-${day}T${time}Z`;
  return canonicalTimestamp(timestamp) === undefined ? undefined : timestamp;
}

/** Converts a number such as `010.50`, `10.` or Java's `1.0E7` to decimal text; undefined if it isn't one. */
export function fixDecimal(text = ''): string | undefined {
  const [, sign = '', whole = '', fraction = '', exponent = '0'] =
    /^(?:\+|(-))?(\d*)(?:\.(\d*))?(?:e([+-]?\d{1,2}))?$/i.exec(text) ?? [];
  if (whole + fraction === '') return undefined;
  return decimalText(decimal(`${sign}0${whole}.${fraction}0`).times(`1e${exponent}`));
}
