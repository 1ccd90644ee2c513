import { z } from 'zod';
import { sessionSettings, withProfile } from '../../fix/session-settings';
import { dialectSettings } from './dialect';
import { PROFILES } from './profiles';

const measure = z
  .string()
  .regex(/^(?=[0.]*[1-9])\d*\.?\d*(e-?\d+)?$/i, 'must be a number above 0, such as "0.01"');

const instrument = z.strictObject({
  name: z.string().min(1).optional(),
  unit: measure.default('1'),
  quantityStep: measure.optional(),
  priceStep: measure.optional(),
});

const fixSettings = z.strictObject({
  ...sessionSettings,
  ...dialectSettings,
  /** The venue's names of the symbols that differ from Tekil's, and the quantities that it counts as 1. */
  instruments: z.record(z.string(), instrument).default({}),
  /** The session for quotes, which quote-health reads. */
  quotes: z.unknown().optional(),
});

export type FixSettings = Readonly<z.output<typeof fixSettings>>;

/** Completes the content of a settings file with those of its profile. @throws {z.ZodError} */
export function readFixSettings(content: unknown): FixSettings {
  return fixSettings.parse(withProfile(PROFILES, content));
}
