import { z } from 'zod';
import { accountIdField, fieldFaults } from '../../contracts/fields';

export const CAVEAT = `The adapter trades only on a paper account. It was built from Alpaca's documents and recordings,
and tested against an imitation, never against Alpaca itself.`;

const LOOPBACK = /^https?:\/\/(127\.0\.0\.1|localhost|\[::1\])(:\d{1,5})?$/;
const SYMBOL = /^([A-Z][A-Z0-9.]{0,15}|[A-Z0-9]{2,10}\/USD)$/;
const MAX_SYMBOLS = 50;
const KEY_MESSAGE = 'must be set to the value that alpaca.markets shows for the API key of a paper account';
const DELAY_MESSAGE = 'must be a number of milliseconds above 0';

const key = z.string({ error: KEY_MESSAGE }).regex(/^[!-~]{8,}$/, KEY_MESSAGE);

/** Alpaca also writes its addresses with /v2. */
function address(allowed: string) {
  return z
    .string()
    .default(allowed)
    .transform((text) => text.replace(/(\/v2)?\/?$/, ''))
    .refine(
      (url) => url === allowed || LOOPBACK.test(url),
      `must be ${allowed} or a loopback address, because an adapter that was never tested against Alpaca must not move real money`,
    );
}

const variables = z.object({
  ALPACA_URL: address('https://paper-api.alpaca.markets'),
  ALPACA_DATA_URL: address('https://data.alpaca.markets'),
  ALPACA_KEY_ID: key,
  ALPACA_SECRET_KEY: key,
  ALPACA_ACCOUNT: accountIdField,
  ALPACA_SYMBOLS: z
    .string()
    .transform((text) => [...new Set(text.split(',').map((symbol) => symbol.trim()))])
    .refine(
      (symbols) => symbols.length <= MAX_SYMBOLS && symbols.every((symbol) => SYMBOL.test(symbol)),
      `must be up to ${MAX_SYMBOLS} US shares and coins in USD, such as SPY,BTC/USD`,
    ),
  ALPACA_MAX_ENTRY_DELAY_MS: z.coerce.number({ error: DELAY_MESSAGE }).positive(DELAY_MESSAGE),
});

export type AlpacaSettings = Readonly<z.output<typeof variables>>;

/**
 * Checks the settings. Only the processes that use them do, because an installation may have given these names to an adapter of its own.
 * @throws with a sentence about the first wrong one
 */
export function readAlpacaSettings(config: Partial<Record<keyof AlpacaSettings, unknown>>): AlpacaSettings {
  const parsed = variables.safeParse(config);
  if (parsed.success) return parsed.data;
  const [first] = fieldFaults(parsed.error).map(({ field, message }) => `${field} ${message}`);
  throw new Error(first);
}

export function isCoin(symbol: string): boolean {
  return symbol.includes('/');
}
