import { z } from 'zod';
import type { DifferenceDecision } from './differences';
import { utcField } from './fields';
import type { OperatorDecision } from './operator-api';

/** Everything that an operator can do. The texts are stored and published, so they never change. */
export type AuditAction =
  | `${'create' | 'rotate' | 'expire' | 'revoke'} API key`
  | 'admit person'
  | 'limit requests'
  | `${'open' | 'close' | 'reopen' | 'name'} account`
  | 'change trading rule'
  | 'change venue'
  | 'unpin database'
  | 'cancel all orders'
  | 'withdraw cancel-all'
  | `${'import' | 'remove'} instruments`
  | 'set instrument terms'
  | 'set margin rates'
  | 'set price'
  | 'set converting instrument'
  | 'change names of symbols'
  | 'import holidays'
  | `${'send' | 'cancel' | 'replace' | 'end' | 'repair'} order`
  | `${'send' | 'cancel'} order group`
  | 'change exits'
  | 'ask venue'
  | 'mark order as seen'
  | `${OperatorDecision} execution`
  | `${'propose' | 'book' | 'discard'} adjustment`
  | `${'import' | 'withdraw'} statement`
  | `${'propose' | 'agree'} to ${DifferenceDecision} difference`
  | 'change commission'
  | 'change plan'
  | 'change plan commission'
  | 'set default plan'
  | 'transfer money'
  | 'refuse transfer'
  | 'charge account'
  | 'close day'
  | 'set auto-close'
  | 'import swap rates'
  | 'open night'
  | 'set closing prices'
  | 'change margin level'
  | 'close out'
  | 'close position'
  | `${'finish' | 'end'} recovery`
  | `${'apply' | 'dismiss'} lost action`;

const valuesField = z.record(z.string(), z.unknown());

/** An entry as operators see it. */
export const logEntryBody = z
  .strictObject({
    id: z.string().nullable().meta({ description: 'Null for a group of differences.' }),
    at: utcField,
    action: z.string(),
    subject: z.string(),
    detail: z.string().optional().meta({
      description: 'For people: the trade of a difference, the owner of a key, or that an order was refused.',
    }),
    reason: z.string(),
    by: z.string(),
    before: valuesField.nullable().meta({ description: 'The old values. Null if there are none.' }),
    after: valuesField.nullable().meta({ description: 'The new values. Null if there are none.' }),
    sameAccount: z
      .boolean()
      .meta({ description: 'True for a four-eyes approval with two API keys of one account.' }),
  })
  .meta({ id: 'LogEntry' });

export type LogEntryBody = z.output<typeof logEntryBody>;

/** An entry as it is stored. Later versions may add members and actions. */
export const auditEntry = z.object({
  ...logEntryBody.omit({ detail: true }).shape,
  id: z.uuid().meta({ description: 'Unique, also across restores.' }),
  input: valuesField.meta({ description: 'What is needed to apply the action again.' }),
});

export type AuditEntry = z.output<typeof auditEntry>;
