import { z } from 'zod';
import { httpUrls, port, textFile } from './fields';

/** Statements of brokers, and those for clients. */
export const statementSettings = {
  /** The folder of order-worker with a subfolder of statements for each source; unset means that none are read from files. */
  STATEMENTS_DIRECTORY: z.string().min(1).optional(),
  /** The name at the top of your clients' statements, for order-api, the console and `tekil statement`. */
  FIRM_NAME: z
    .string()
    .trim()
    .min(1, 'must not be empty')
    .max(200, 'must have at most 200 characters')
    .optional(),
};

/** The operators' console. */
export const consoleSettings = {
  /** The address that the operators' console listens on. */
  CONSOLE_HOST: z.string().default('127.0.0.1'),
  /** The port that the console listens on. */
  CONSOLE_PORT: port.default(8060),
  /** The file with the certificate for HTTPS; unset means HTTP, for use behind a proxy. */
  CONSOLE_TLS_CERT_FILE: textFile.optional(),
  /** The file with the private key of this certificate. */
  CONSOLE_TLS_KEY_FILE: textFile.optional(),
  /** The address of the Temporal UI as browsers see it; the console then links to it. */
  TEMPORAL_UI_URL: z
    .string()
    .regex(/^https?:\/\/[^/\s]/, 'must start with http:// or https://')
    .optional(),
  /** The admin servers of the fix-adapters, separated by commas; operators then see the state of their sessions. */
  FIX_ADAPTER_URLS: httpUrls
    .optional()
    .transform((text): readonly string[] => text?.split(',').map((url) => url.trim()) ?? []),
};
