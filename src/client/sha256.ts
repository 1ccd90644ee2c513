/** SHA-256 (FIPS 180-4). Workflow code has neither `node:crypto` nor Web Crypto. */

const PRIMES = Array.from({ length: 310 }, (_, index) => index + 2).filter(
  (number, _, all) => !all.some((factor) => factor < number && number % factor === 0),
);
const fractionOf = (root: number): number => Math.floor((root % 1) * 2 ** 32);
const FIRST_STATE = PRIMES.slice(0, 8).map((prime) => fractionOf(Math.sqrt(prime)));
const ROUND_CONSTANTS = PRIMES.map((prime) => fractionOf(Math.cbrt(prime)));
const BLOCK_BYTES = 64;

const rotate = (word: number, bits: number): number => (word >>> bits) | (word << (32 - bits));

/** Returns the hash of an ASCII text, in hexadecimal. */
export function sha256(text: string): string {
  const bytes = new Uint8Array(Math.ceil((text.length + 9) / BLOCK_BYTES) * BLOCK_BYTES);
  bytes.set([...Array.from(text, (character) => character.charCodeAt(0)), 0x80]);
  const view = new DataView(bytes.buffer);
  view.setUint32(bytes.length - 4, text.length * 8);
  let state = FIRST_STATE;
  for (let at = 0; at < bytes.length; at += BLOCK_BYTES) {
    const mixed = scheduleOf(view, at).reduce(mix, state);
    state = state.map((word, index) => (word + (mixed[index] ?? 0)) >>> 0);
  }
  return state.map((word) => word.toString(16).padStart(8, '0')).join('');
}

function scheduleOf(view: DataView, at: number): number[] {
  const words = Array.from({ length: 16 }, (_, index) => view.getUint32(at + index * 4));
  const back = (count: number): number => words.at(-count) ?? 0;
  while (words.length < ROUND_CONSTANTS.length) {
    const [early, late] = [back(15), back(2)];
    const sigma0 = rotate(early, 7) ^ rotate(early, 18) ^ (early >>> 3);
    const sigma1 = rotate(late, 17) ^ rotate(late, 19) ^ (late >>> 10);
    words.push((back(16) + sigma0 + back(7) + sigma1) >>> 0);
  }
  return words;
}

function mix(state: number[], word: number, round: number): number[] {
  const [a, b, c, d, e, f, g, h] = state as [number, number, number, number, number, number, number, number];
  const choice = (rotate(e, 6) ^ rotate(e, 11) ^ rotate(e, 25)) + ((e & f) ^ (~e & g));
  const majority = (rotate(a, 2) ^ rotate(a, 13) ^ rotate(a, 22)) + ((a & b) ^ (a & c) ^ (b & c));
  const sum = h + choice + (ROUND_CONSTANTS[round] ?? 0) + word;
  return [(sum + majority) >>> 0, a, b, c, (d + sum) >>> 0, e, f, g];
}
