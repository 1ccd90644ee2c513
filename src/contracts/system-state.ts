import { z } from 'zod';
import { LIGHT_NAMES, LIGHT_STATES } from '../domain/lights';
import { choiceField, reasonField, utcField } from './fields';

/** What operators see of the system's state, of FIX sessions and of `tekil recover`. */

const lightBody = z
  .strictObject({
    name: z.enum(LIGHT_NAMES),
    state: z.enum(LIGHT_STATES).meta({ description: 'Green, grey, amber or red.' }),
    text: z.string().meta({ description: 'For people.', examples: ['Executions up to date'] }),
  })
  .meta({ id: 'Light' });

export const lightListBody = z.strictObject({ lights: z.array(lightBody) }).meta({
  id: 'LightList',
  description: 'All are `good` only if no check has failed, and nothing is halted.',
});

const fixSessionBody = z
  .strictObject({
    adapter: z.string().meta({ description: 'The admin server of its fix-adapter.' }),
    state: z.enum(['up', 'down', 'numbers_lost', 'no_answer']).meta({
      description:
        '`numbers_lost`: one side has lost its sequence numbers. `no_answer`: the adapter does not answer, and the rest is null.',
    }),
    isOutsideSchedule: z.boolean().optional().meta({
      description: 'True outside the hours of its `schedule`, when the line is meant to be down.',
    }),
    source: z.string().nullable().meta({ description: 'The source of its executions.' }),
    nextNumberToReceive: z.int().nullable(),
    nextNumberToSend: z.int().nullable(),
    logons: z.int().nullable().meta({ description: 'Since the start of the adapter.' }),
    lastMessageAt: utcField.nullable(),
    executionsWaiting: z.int().nullable().meta({ description: 'Those that Kafka has not taken yet.' }),
    reportsSetAside: z
      .int()
      .nullable()
      .meta({ description: 'Reports of the venue that belong to no order of Tekil, or could not be read.' }),
  })
  .meta({ id: 'FixSession' });

export type FixSessionBody = z.output<typeof fixSessionBody>;

export const fixSessionListBody = z
  .strictObject({ sessions: z.array(fixSessionBody) })
  .meta({ id: 'FixSessionList', description: 'The sessions of the adapters in `FIX_ADAPTER_URLS`.' });

/** Says if the database has every order that it ever had. `unknown`: that could not be checked yet. */
export type BooksState = 'complete' | 'incomplete' | 'unknown';

const lostActionBody = z
  .strictObject({
    number: z.int(),
    text: z.string().meta({ description: 'What was done, when, by whom and why. For people.' }),
    canBeApplied: z
      .boolean()
      .meta({ description: 'False if a person has to do it again, and then dismiss it.' }),
  })
  .meta({ id: 'LostAction', description: 'An action of an operator that a restore has lost.' });

export type LostActionBody = z.output<typeof lostActionBody>;

export const lostActionDecisionBody = z
  .strictObject({
    number: z.int({ error: 'must be the number of a lost action' }),
    decision: choiceField(['apply', 'dismiss']),
    reason: reasonField,
  })
  .meta({ id: 'LostActionDecision' });

export type LostActionDecision = z.output<typeof lostActionDecisionBody>;

export const recoveryBody = z
  .strictObject({
    isNeeded: z.boolean().meta({
      description: 'PostgreSQL has lost data. No new order is accepted until `tekil recover` is done.',
    }),
    isRunning: z.boolean(),
    latest: z
      .strictObject({
        startedAt: utcField,
        endedAt: utcField
          .nullable()
          .meta({ description: 'Null while it is running, or if it was interrupted.' }),
        progress: z.array(z.string()).meta({ description: 'What it has done so far.' }),
        left: z.array(z.string()).meta({ description: 'What it has left for a person.' }),
        isSeen: z.boolean().meta({ description: 'An operator has said that nothing is left.' }),
      })
      .nullable()
      .meta({ description: 'The latest run of `tekil recover`. Null if there was none.' }),
    lostActions: z.array(lostActionBody).meta({
      description: 'Those that wait for an operator, oldest first. They are also the first lines of `left`.',
    }),
  })
  .meta({ id: 'Recovery' });

export type RecoveryBody = z.output<typeof recoveryBody>;
