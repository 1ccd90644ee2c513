import { z } from 'zod';
import { accountIdField, dayField, monthField, utcField } from './fields';

/** Days that close by themselves, and the event of each closed statement. */

export const autoCloseChoice = z.strictObject({
  afterMinutes: z.int().meta({ description: "How long after a day's end it is closed." }),
  awaits: z.array(z.string()).meta({ description: 'The sources whose statements the accounts wait for.' }),
  firstDay: dayField.meta({ description: 'The trading day on which it was turned on.' }),
});

export type AutoCloseChoice = z.output<typeof autoCloseChoice>;

const dayWait = z
  .strictObject({
    day: dayField,
    since: utcField.meta({ description: 'When the day was due to be closed.' }),
    reason: z.string().meta({ description: 'What it waits for, as a phrase.' }),
    source: z.string().optional().meta({ description: 'The source whose statement has not come.' }),
    accounts: z
      .strictObject({ count: z.int(), first: z.array(accountIdField) })
      .optional()
      .meta({ description: 'Absent if all accounts wait.' }),
  })
  .meta({ id: 'DayWait' });

export type DayWait = z.output<typeof dayWait>;

export const autoCloseBody = autoCloseChoice
  .extend({
    waits: z.array(dayWait).meta({ description: 'Why days that are due are still open, oldest first.' }),
  })
  .meta({ id: 'AutoClose', description: 'Absent unless days close by themselves.' });

export type AutoClose = z.output<typeof autoCloseBody>;

export const dayEvent = z
  .strictObject({
    number: z.int().positive().meta({ description: 'Place in the stream.' }),
    accountId: accountIdField,
    day: dayField,
    statementId: z.string().meta({
      description:
        'Send each statement once by this id. After a restore, a day is closed again, and has the same id if its figures are the same.',
    }),
    month: monthField.optional().meta({ description: 'The month whose statement is final now.' }),
    reissued: z
      .boolean()
      .optional()
      .meta({ description: 'It differs from a statement of this day that a restore has lost.' }),
  })
  .meta({ id: 'DayEvent', description: "An account's day was closed, so its statement is final." });

export type DayEvent = z.output<typeof dayEvent>;
