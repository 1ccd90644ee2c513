import { z } from 'zod';
import { extraFields } from '../../fix/fix-message';
import { lineSettings, sessionSettings, withProfile } from '../../fix/session-settings';

/** A FIX session for quotes. docs/fix-reference.md explains each setting. */
const quoteSettings = z.strictObject({
  ...sessionSettings,
  ...lineSettings,
  /** The symbols to subscribe to, with the venue's names if they differ from Tekil's. */
  instruments: z
    .record(z.string(), z.looseObject({ name: z.string().min(1).optional() }))
    .refine((instruments) => Object.keys(instruments).length > 0, 'must contain at least one symbol'),
  /** MarketDepth (264): 1 are the best prices, 0 is the whole book. */
  depth: z.number().int().min(0).max(5_000).default(1),
  /** Additional fields of the logon, of each request, and of the instrument in it. */
  fields: z.strictObject({ A: extraFields, V: extraFields, instrument: extraFields }).prefault({}),
});

export type QuoteSettings = Readonly<z.output<typeof quoteSettings>>;

/** The dialects of venues that are known. */
const PROFILES = {
  standard: {},
  // It sends whole prices, but accepts only requests for increments (265=1).
  ctrader: {
    targetCompId: 'cServer',
    targetSubId: 'QUOTE',
    senderSubId: 'QUOTE',
    fields: { V: { '265': '1' } },
  },
  lmax: { instrumentTag: '48', reconnectSeconds: 15, fields: { instrument: { '22': '8' } } },
} as const;

/** Completes the content of a settings file with those of its profile. @throws {z.ZodError} */
export function readQuoteSettings(content: unknown): QuoteSettings {
  return quoteSettings.parse(withProfile(PROFILES, content));
}

const besideOrders = z.looseObject({
  quotes: z
    .looseObject({ profile: z.enum(Object.keys(PROFILES)).optional() })
    .transform((content) => withProfile(PROFILES, content))
    .pipe(quoteSettings)
    .optional(),
});

/** Reads the session for quotes from the settings file of the orders' session, if that has one. @throws {z.ZodError} */
export function findQuoteSettings(content: unknown): QuoteSettings | undefined {
  return besideOrders.parse(content).quotes;
}
