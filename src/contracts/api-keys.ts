import { z } from 'zod';
import { API_KEY_SCOPES, PERMISSIONS } from '../domain/api-key-scopes';
import {
  accountIdField,
  allowCloseOutField,
  choiceField,
  planNameField,
  reasonField,
  utcField,
} from './fields';

/** The bodies of `/v1/api-key` and `/v1/operator/api-keys`. */

const expiresAtField = utcField.nullable().meta({ description: 'Null: never.' });
const mayMoveMoneyField = z.boolean().meta({
  description:
    'True if it may send transfers and set commissions. Only `tekil api-key create --funds` grants that.',
});

const backendField = z.array(z.string()).exactOptional().meta({
  description:
    "The rights of a backend's key, which count instead of its scope: `trade`, `accounts`, `payments`, `events`.",
});

export const apiKeyQuery = z.strictObject({
  accountId: accountIdField.optional(),
  only: choiceField(['staff'])
    .optional()
    .meta({ description: 'Only the keys of operators, observers and backends, and those that move money.' }),
});

export const ownKeyBody = z
  .strictObject({
    keyId: z.string().meta({ examples: ['0123456789abcdef'] }),
    accountId: accountIdField,
    scope: z.enum(API_KEY_SCOPES),
    permissions: z.array(z.enum(PERMISSIONS)).meta({
      description:
        'In its own account: `read`, `cancel` orders, and `trade`. In all accounts: `observe`, and `operate`, which changes something.',
    }),
    mayMoveMoney: mayMoveMoneyField,
    backend: backendField,
    expiresAt: expiresAtField,
  })
  .meta({ id: 'OwnApiKey', description: 'Who sends the request, and what they may do.' });

const apiKeyBody = z
  .strictObject({
    keyId: z.string(),
    accountId: accountIdField,
    scope: z.string(),
    mayMoveMoney: mayMoveMoneyField,
    backend: backendField,
    addresses: z.array(z.string()).nullable(),
    createdAt: utcField,
    expiresAt: utcField.nullable(),
    revokedAt: utcField.nullable(),
    person: z
      .strictObject({ name: z.string(), issuer: z.string(), subject: z.string() })
      .exactOptional()
      .meta({ description: 'Who signs on to the console with this key, which then has no secret.' }),
  })
  .meta({ id: 'ApiKey' });

export const apiKeyListBody = z.strictObject({ keys: z.array(apiKeyBody) }).meta({ id: 'ApiKeyList' });

const DAYS_MESSAGE = 'must be a whole number from 1 to 3650';

/**
 * An operator's key and the right to move money only come from the command line. Otherwise one person could give both approvals of
 * four eyes, and whoever has stolen such a key could make others that outlive it.
 */
export const newApiKeyBody = z
  .strictObject({
    accountId: accountIdField.meta({ description: 'Who uses the key. It can be a new account.' }),
    scope: choiceField(['read', 'observer', 'cancel', 'trade']).meta({
      description:
        '`read`: sees its own account. `observer`: sees all accounts. `cancel` and `trade` can only be granted by a key that was created with `--operator --funds`.',
    }),
    plan: planNameField.exactOptional().meta({
      description:
        'The plan that the account joins; needs `--funds`. Left out: with `trade`, one without terms joins the default.',
    }),
    days: z
      .int({ error: DAYS_MESSAGE })
      .min(1, DAYS_MESSAGE)
      .max(3_650, DAYS_MESSAGE)
      .exactOptional()
      .meta({ description: 'The number of days after which the key expires.' }),
    allowCloseOut: allowCloseOutField,
    reason: reasonField,
  })
  .meta({ id: 'NewApiKey' });

export const createdApiKeyBody = z
  .strictObject({
    keyId: z.string(),
    key: z.string().meta({ description: 'Store it now. Tekil keeps only its hash.' }),
  })
  .meta({ id: 'CreatedApiKey' });
