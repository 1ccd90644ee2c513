import { Big } from 'big.js';

/** A longer exponent gives no valid decimal, and writing it out could take all memory. */
const SCIENTIFIC = /^-?\d+(?:\.\d+)?e[+-]?0*\d{1,2}$/i;
const STRING_OR_NUMBER = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g;
const utf8 = new TextDecoder('utf-8', { fatal: true });

/** Writes out an exponent: `1E-8` becomes `0.00000001`. Any other text stays as it is. */
export function plainDecimal(text: string): string {
  return SCIENTIFIC.test(text) ? Big(text).toFixed() : text;
}

/**
 * Parses JSON, and returns each number as a string with all its digits and without an exponent.
 * @returns undefined if the value isn't JSON in UTF-8
 */
export function parseExactJson(value: Uint8Array | string | null): unknown {
  if (value === null) return undefined;
  try {
    const text = typeof value === 'string' ? value : utf8.decode(value);
    // Quotes would make some invalid texts valid, such as `01`.
    JSON.parse(text);
    return JSON.parse(text.replaceAll(STRING_OR_NUMBER, quoted));
  } catch {
    return undefined;
  }
}

function quoted(token: string): string {
  return token.startsWith('"') ? token : `"${plainDecimal(token)}"`;
}
