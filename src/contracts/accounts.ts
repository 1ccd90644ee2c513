import { z } from 'zod';
import { expectedField } from './expected-values';
import {
  accountIdField,
  cursorField,
  nextCursorField,
  noteField,
  planNameField,
  reasonField,
  utcField,
} from './fields';
import { tradingRuleQuery } from './trading';

/** The bodies of `/v1/operator/accounts`. */

const OPENED = "A backend's key can act only for an account that has this.";
const NAME_MESSAGE = 'must be 1 to 100 characters on one line';

// A change of the writing direction would turn round the figures beside the name.
const displayNameField = z
  .string({ error: NAME_MESSAGE })
  .trim()
  .refine((name) => /^[^\p{Cc}\p{Cs}\u2028-\u202e\u2066-\u2069]{1,100}$/u.test(name), NAME_MESSAGE)
  .meta({ minLength: 1, maxLength: 100, examples: ['Acme Trading Ltd'] });

const accountBody = z
  .strictObject({
    accountId: accountIdField,
    openOrders: z.int(),
    displayName: z.string().optional(),
    openedAt: utcField.optional().meta({ description: OPENED }),
    closedAt: utcField.optional(),
  })
  .meta({ id: 'Account' });

export type AccountBody = z.output<typeof accountBody>;

export const accountListBody = z
  .strictObject({ accounts: z.array(accountBody), nextCursor: nextCursorField.optional() })
  .meta({ id: 'AccountList', description: 'The accounts that may trade or have traded.' });

export const accountQuery = z.strictObject({
  accountId: tradingRuleQuery.shape.accountId.meta({ description: 'Up to 100, separated by commas.' }),
  text: noteField.optional().meta({ description: 'A part of the id or the display name, in any case.' }),
  cursor: cursorField,
  limit: tradingRuleQuery.shape.limit.meta({
    type: 'integer',
    description:
      'Maximum number of results, up to 200. Without it, the answer has all accounts and no `nextCursor`.',
  }),
});

export const accountNameBody = z
  .strictObject({
    accountId: accountIdField,
    displayName: displayNameField.nullable().meta({ description: 'Null: none.' }),
  })
  .meta({ id: 'AccountName' });

export type AccountName = z.output<typeof accountNameBody>;

export const accountOpeningBody = z
  .strictObject({
    accountId: accountIdField.meta({ description: 'Your idempotency key, too. Prefer a random one.' }),
    plan: planNameField
      .exactOptional()
      .meta({ description: 'Left out: the default plan. Only an operator can use `unchecked`.' }),
    displayName: displayNameField.exactOptional(),
    existing: z.boolean({ error: 'must be true or false' }).exactOptional().meta({
      description: 'True adopts an account that began with a key, with its terms. Only for operators.',
    }),
    reason: reasonField,
  })
  .superRefine((body, context) => {
    const message = 'must be left out for an existing account, which keeps its own';
    for (const field of ['plan', 'displayName'])
      if (body.existing === true && field in body)
        context.addIssue({ code: 'custom', path: [field], message });
  })
  .meta({ id: 'AccountOpening' });

export type AccountOpening = Omit<z.output<typeof accountOpeningBody>, 'reason'>;

export const accountStateBody = z
  .strictObject({
    accountId: accountIdField,
    plan: z.string().nullable(),
    openedAt: utcField.nullable().meta({ description: OPENED }),
    closedAt: utcField.nullable(),
  })
  .meta({ id: 'AccountState' });

export type AccountState = z.output<typeof accountStateBody>;

export const pendingAccountBody = z
  .strictObject({ accountId: accountIdField, outcome: z.literal('pending'), detail: z.string() })
  .meta({ id: 'PendingAccount' });

export const accountChangeBody = z
  .strictObject({
    displayName: accountNameBody.shape.displayName,
    expected: expectedField('account'),
    reason: reasonField,
  })
  .meta({ id: 'AccountChange' });
