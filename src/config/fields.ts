import { readFileSync } from 'node:fs';
import { z } from 'zod';
import { POSTGRES_URL } from './secrets';

/** The kinds of environment variables. */

export const port = z.coerce.number().int().min(0).max(65_535);
export const positiveInt = z.coerce.number().int().positive();
export const onOff = z.enum(['on', 'off']).transform((value) => value === 'on');
export const postgresUrl = z.string().regex(POSTGRES_URL, 'must start with postgres://');
export const hostAndPort = z.string().regex(/^[^\s:]+:\d+$/, 'must be host:port');
export const idPrefix = z
  .string()
  .regex(/^[a-zA-Z0-9._-]{0,64}$/, 'must be letters, digits, dots, underscores or hyphens')
  .default('');

/** Addresses of HTTP servers, separated by commas. */
export const httpUrls = z
  .string()
  .refine(
    (text) => text.split(',').every((each) => /^https?:\/\/[^/\s]/.test(each.trim()) && URL.canParse(each)),
    { error: 'must be an http:// or https:// address, or several separated by commas' },
  );

/** The path of a text file. The value is its content. */
export const textFile = z.string().transform((path, context) => {
  try {
    // Editors on Windows begin a file with a byte-order mark, which the decoder drops.
    return new TextDecoder().decode(readFileSync(path));
  } catch (error) {
    context.addIssue({ code: 'custom', message: `can't be read: ${(error as Error).message}` });
    return z.NEVER;
  }
});

/** The path of a file with a secret, which `readSecrets` reads. Empty means unset. */
export const secretFile = z
  .string()
  .transform((path) => (path === '' ? undefined : path))
  .optional();
