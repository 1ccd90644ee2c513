import { z } from 'zod';
import { ACCOUNT_ID } from '../domain/order';
import { hostAndPort, idPrefix, onOff, port, positiveInt, secretFile, textFile } from './fields';

const ENDPOINT_AND_ACCOUNT = /^([A-Za-z][\w-]*):([^:]+)$/;

/** The connection to Temporal, in every process. */
export const temporalSettings = {
  /** The address of the Temporal frontend. */
  TEMPORAL_ADDRESS: hostAndPort,
  /** The Temporal namespace of all workflows and schedules. */
  TEMPORAL_NAMESPACE: z.string().min(1).default('default'),
  /** The task queue of the order workflows. */
  TEMPORAL_TASK_QUEUE: z.string().min(1).default('tekil-orders'),
  /** The accounts that may trade with the workflows `submitOrder` and `submitOrderGroup`, separated by commas; see docs/temporal.md. */
  TEMPORAL_SUBMISSION_ACCOUNTS: z
    .string()
    .default('')
    .transform((text) => (text === '' ? [] : text.split(',').map((account) => account.trim())))
    .refine(
      (accounts) => accounts.every((account) => ACCOUNT_ID.test(account)),
      'must be account ids separated by commas',
    ),
  /** The task queue of these workflows; order-api serves it only if an account is listed. */
  TEMPORAL_SUBMISSION_TASK_QUEUE: z.string().min(1).default('tekil-submissions'),
  /** The accounts that each Nexus endpoint may trade, as `endpoint:account`, separated by commas; see docs/temporal.md. */
  TEMPORAL_NEXUS_ACCOUNTS: z
    .string()
    .default('')
    .transform((text) =>
      (text === '' ? [] : text.split(',')).map((pair) => {
        const [, endpoint = '', accountId = ''] = ENDPOINT_AND_ACCOUNT.exec(pair.trim()) ?? [];
        return { endpoint, accountId };
      }),
    )
    .refine((pairs) => pairs.every(({ accountId }) => ACCOUNT_ID.test(accountId)), {
      error: 'must be pairs such as tekil-desk:acme, separated by commas',
      abort: true,
    }),
  /** Prefix of all schedule ids, for several installations in one namespace. */
  TEMPORAL_SCHEDULE_PREFIX: idPrefix,
  /** `on` connects with TLS. */
  TEMPORAL_TLS: onOff.default(false),
  /** The file with the certificate of the authority that signed the server's; the default are the public ones. */
  TEMPORAL_TLS_CA_FILE: textFile.optional(),
  /** The file with the client certificate, if the server requires one. */
  TEMPORAL_TLS_CERT_FILE: textFile.optional(),
  /** The file with the private key of the client certificate. */
  TEMPORAL_TLS_KEY_FILE: textFile.optional(),
  /** The API key, e.g. of Temporal Cloud. */
  TEMPORAL_API_KEY: z.string().min(1).optional(),
  /** The file with TEMPORAL_API_KEY, in its place; it is read at the start. */
  TEMPORAL_API_KEY_FILE: secretFile,
  /** The file with the keys that encrypt what Tekil stores in Temporal; unset means no encryption, see docs/security.md. */
  TEMPORAL_ENCRYPTION_KEYS_FILE: z.string().min(1).optional(),
  /** `on` refuses what somebody else put into Temporal unencrypted; first wait until all workflows from before have ended. */
  TEMPORAL_REQUIRE_ENCRYPTION: onOff.default(false),
  /** Time limit for one request to Temporal. */
  TEMPORAL_RPC_TIMEOUT_MS: positiveInt.default(3_000),
};

/** codec-server, which decrypts payloads for the Temporal UI. */
export const codecSettings = {
  /** The address that codec-server listens on. */
  CODEC_HOST: z.string().default('127.0.0.1'),
  /** The port that codec-server listens on. */
  CODEC_PORT: port.default(8091),
  /** The address of the Temporal UI as browsers see it; only its pages may use codec-server. */
  CODEC_ALLOWED_ORIGIN: z.url().default('http://127.0.0.1:8233'),
};
