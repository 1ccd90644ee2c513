import { InvalidArgumentError, Option } from 'commander';
import { dayField, timestampField } from '../contracts/fields';
import { decimal, decimalText } from '../domain/decimal';

const DEFAULT_LIMIT = 50;
const MAX_LIMIT = 1_000;
const FACTORS: Readonly<Record<string, string>> = { k: '1000', m: '1000000', b: '1000000000' };

/** Expands `10k`, `1.5m` and `2b`. Any other text is returned unchanged, for its field to check. */
export function expandAmount(text: string): string {
  const [, digits = '', unit = ''] = /^(-?\d+(?:\.\d+)?)([kmb])$/i.exec(text) ?? [];
  const factor = FACTORS[unit.toLowerCase()];
  return factor === undefined ? text : decimalText(decimal(digits).times(factor));
}

/** Reads an option that counts in percent, so that `0.1%` is 0.1. Another text stays as it is. */
export function withoutPercentSign(text: string): string {
  return text.replace(/(?<=\d) ?%$/, '');
}

/** An option that takes a time. A date means its start in UTC. */
export function timeOption(flags: string, description: string): Option {
  return new Option(flags, `${description}, e.g. 2026-03-14T09:30:00Z; a date means 00:00 UTC`).argParser(
    (text) => {
      const parsed = timestampField.safeParse(dayField.safeParse(text).success ? `${text}T00:00:00Z` : text);
      if (parsed.success) return parsed.data;
      throw new Error(`${flags} ${parsed.error.issues[0]?.message}`);
    },
  );
}

export function limitOption(): Option {
  return new Option('--limit <count>', `maximum number of results (up to ${MAX_LIMIT})`)
    .default(DEFAULT_LIMIT)
    .argParser((text) => {
      const count = Number(text);
      if (/^\d+$/.test(text) && count >= 1 && count <= MAX_LIMIT) return count;
      throw new InvalidArgumentError(`It must be a whole number from 1 to ${MAX_LIMIT}.`);
    });
}
