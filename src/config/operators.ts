import { z } from 'zod';
import { httpUrls, port, secretFile, textFile } from './fields';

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

const names = z
  .string()
  .default('')
  .transform((text): readonly string[] => text.split(',').flatMap((name) => name.trim() || []));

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
  /** The address of the Temporal UI as browsers see it; the console and an order's later runs then link to it. */
  TEMPORAL_UI_URL: z
    .string()
    .regex(/^https?:\/\/[^/\s]/, 'must start with http:// or https://')
    .optional(),
  /** The admin servers of the fix-adapters, separated by commas; operators then see the state of their sessions. */
  FIX_ADAPTER_URLS: httpUrls
    .optional()
    .transform((text): readonly string[] => text?.split(',').map((url) => url.trim()) ?? []),
  /** The address of the console as browsers see it; sign-on needs it, and orders link to it in the Temporal UI. */
  CONSOLE_URL: z.string().optional(),
  /** The issuer of the OpenID Connect provider at which people sign on; unset means that only keys sign in. */
  OIDC_ISSUER: z.string().optional(),
  /** The id under which the console is registered at the provider. */
  OIDC_CLIENT_ID: z.string().optional(),
  /** The secret of that registration. */
  OIDC_CLIENT_SECRET: z.string().optional(),
  /** The file with OIDC_CLIENT_SECRET, in its place; it is read at the start. */
  OIDC_CLIENT_SECRET_FILE: secretFile,
  /** The scopes that the console asks for, separated by spaces. */
  OIDC_SCOPES: z.string().default('openid profile email'),
  /** The name of the claim with a person's groups. */
  OIDC_GROUPS_CLAIM: z.string().default('groups'),
  /** The groups whose members see everything and change nothing, separated by commas. */
  OIDC_OBSERVER_GROUPS: names,
  /** The groups whose members are operators, separated by commas. */
  OIDC_OPERATOR_GROUPS: names,
  /** The groups whose observers and operators may also move money, separated by commas. */
  OIDC_FUNDS_GROUPS: names,
  /** Methods of authentication, separated by commas, such as otp,mfa; the ID token must have one in `amr`. */
  OIDC_REQUIRED_AMR: names,
  /** Levels of authentication, separated by commas; they are requested, and the ID token must have one in `acr`. */
  OIDC_REQUIRED_ACR: names,
};
