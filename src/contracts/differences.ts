import { z } from 'zod';
import { MOVEMENT_KINDS } from '../domain/money';
import { SIDES } from '../domain/order';
import {
  accountIdField,
  amountField,
  choiceField,
  clientOrderIdField,
  cursorField,
  decimalField,
  foreignIdField,
  limitField,
  nextCursorField,
  reasonField,
  timestampField,
  utcField,
} from './fields';

/** The bodies and queries of `/v1/operator/differences`. */

export const DIFFERENCE_KINDS = [
  'MISSING_HERE',
  'MISSING_THERE',
  'BUSTED_THERE',
  'DIFFERENT',
  'POSITION',
] as const;

export const DIFFERENCE_DECISIONS = ['adopt', 'accept'] as const;

export type DifferenceDecision = (typeof DIFFERENCE_DECISIONS)[number];

const comparedBody = z
  .strictObject({
    source: z.string().optional().meta({
      description: 'Present if Tekil has booked the trade under another source than that of the statement.',
    }),
    accountId: z.string().optional(),
    clientOrderId: z.string().optional(),
    venueOrderId: z.string().optional().meta({
      description: "Present in `ours` if the statement names the order by this id, which is the venue's.",
    }),
    symbol: z.string().optional(),
    side: z.enum(SIDES).optional(),
    quantity: amountField,
    price: amountField.optional(),
    busted: z.boolean().optional(),
    executedAt: z.string().optional(),
  })
  .meta({ id: 'ComparedTrade', description: 'A trade, or only the quantity of a position or of money.' });

const moneyKind = z.enum([...MOVEMENT_KINDS, 'BALANCE']);

const moneySubject = z
  .strictObject({
    kind: moneyKind,
    executionId: z.string().optional().meta({ description: 'The fill whose fees differ.' }),
    movementId: z.string().optional(),
    from: utcField.optional().meta({ description: 'The beginning of the day whose cash rows have no ids.' }),
    to: utcField.optional(),
  })
  .meta({ id: 'MoneySubject' });

export type MoneySubject = z.output<typeof moneySubject>;

/** Why a position can differ from a statement. */
export const POSITION_CAUSES = ['OPENING_BALANCE', 'TRANSFER', 'FEE', 'OTHER'] as const;

const proposalBody = z
  .strictObject({
    decision: z.enum(DIFFERENCE_DECISIONS),
    reason: z.string(),
    by: z.string(),
    at: utcField,
    kind: z
      .enum(POSITION_CAUSES)
      .optional()
      .meta({ description: 'For a position: the kind of the adjustment.' }),
    price: amountField.optional().meta({ description: 'For a position: that of the adjustment.' }),
    superseded: z.boolean().optional().meta({
      description:
        'True if the proposer has withdrawn or replaced the statement that showed it; otherwise absent. It can only be accepted.',
    }),
    consentBy: z.string().optional().meta({ description: 'The second operator.' }),
    consentReason: z.string().optional(),
    consentAt: utcField.optional(),
  })
  .meta({ id: 'DifferenceProposal' });

export type ProposalBody = z.output<typeof proposalBody>;

export const differenceBody = z
  .strictObject({
    id: z.string(),
    source: z.string(),
    kind: z.enum(DIFFERENCE_KINDS).meta({
      description:
        '`MISSING_HERE`: Tekil has no such fill. `MISSING_THERE`: the statement lacks it. `POSITION`: the quantity of a position differs.',
    }),
    executionId: z.string().nullable(),
    accountId: z.string().nullable().meta({
      description: 'Null for a position of the omnibus account, and for a trade whose client is unknown.',
    }),
    clientOrderId: z.string().nullable(),
    symbol: z.string(),
    money: moneySubject.nullish().meta({
      description:
        'Set if money differs, which needs `compareMoney`. `symbol` is then the currency, and `quantity` the amount.',
    }),
    theirs: comparedBody.nullable().meta({ description: 'What the statement says.' }),
    ours: comparedBody.nullable().meta({ description: 'What Tekil has booked.' }),
    foundAt: utcField,
    proposal: proposalBody.nullable().meta({ description: 'What one operator has proposed.' }),
    decision: proposalBody
      .nullable()
      .meta({ description: 'The proposal that a second operator has agreed to.' }),
    settledAt: utcField.nullable().meta({ description: 'When the difference was settled.' }),
  })
  .meta({ id: 'Difference' });

export type DifferenceBody = z.output<typeof differenceBody>;

export const differencePageBody = z
  .strictObject({ differences: z.array(differenceBody), nextCursor: nextCursorField })
  .meta({ id: 'DifferencePage', description: 'Differences, newest first.' });

/** The members of a query that asks what is about a period, such as a trading day. */
export const statedPeriodFields = {
  from: timestampField.optional().meta({ description: 'Only what is about this time or a later one.' }),
  to: timestampField.optional().meta({ description: 'Only what is about an earlier time.' }),
};

export const isPeriod = ({ from, to }: Partial<Record<'from' | 'to', string | undefined>>): boolean =>
  from === undefined || to === undefined || Date.parse(from) < Date.parse(to);

export const NO_PERIOD = { path: ['to'], error: 'must be later than from' };

const differenceSubjects = z.strictObject({
  source: foreignIdField.optional(),
  accountId: accountIdField.optional(),
  kind: choiceField(DIFFERENCE_KINDS).optional(),
});

export const differenceListQuery = differenceSubjects
  .extend({
    ...statedPeriodFields,
    closed: choiceField(['true', 'false'])
      .default('false')
      .transform((text) => text === 'true')
      .meta({ description: 'If `true`, the list includes differences that are settled or accepted.' }),
    cursor: cursorField,
    limit: limitField,
  })
  .refine(isPeriod, NO_PERIOD);

/** The query of `GET /v1/operator/difference-groups`. */
export const differenceGroupQuery = differenceSubjects;

const differenceGroupBody = z
  .strictObject({
    source: z.string(),
    kind: z.enum(DIFFERENCE_KINDS),
    moneyKind: moneyKind.nullish().meta({ description: 'Set if money differs.' }),
    bookedAs: z
      .string()
      .nullable()
      .meta({ description: 'The other source under which Tekil has booked these trades.' }),
    isAdoptable: z.boolean().meta({
      description:
        'False if the trades lack an order, are booked under another source, are missing in the statement, or differ in neither quantity nor price.',
    }),
    proposal: z
      .strictObject({
        decision: z.enum(DIFFERENCE_DECISIONS),
        by: z.string(),
        superseded: proposalBody.shape.superseded,
      })
      .nullable()
      .meta({ description: 'What one operator has proposed for all of them.' }),
    foundAt: utcField.meta({ description: 'When the oldest one was found.' }),
    ids: z.array(z.string()).meta({ description: 'The `id` of each difference, newest first.' }),
  })
  .meta({ id: 'DifferenceGroup' });

export type DifferenceGroupBody = z.output<typeof differenceGroupBody>;

export const differenceGroupListBody = z.strictObject({ groups: z.array(differenceGroupBody) }).meta({
  id: 'DifferenceGroupList',
  description: 'Differences that nobody has decided yet, the largest group first.',
});

const MAX_DECIDED = 100;
const IDS_MESSAGE = `must be a list of 1 to ${MAX_DECIDED} ids of differences`;

const seenProposalField = timestampField.nullable();

/** The same decision about several differences. */
export const differencesDecisionBody = z
  .strictObject({
    ids: z
      .array(z.string({ error: IDS_MESSAGE }).max(18, IDS_MESSAGE), { error: IDS_MESSAGE })
      .min(1, IDS_MESSAGE)
      .max(MAX_DECIDED, IDS_MESSAGE),
    reason: reasonField,
    proposedAt: z.record(z.string(), seenProposalField).optional().meta({
      description: 'By id: the `at` of the proposal that you have seen, as for a single difference.',
    }),
  })
  .meta({ id: 'DifferencesDecision' });

export const decidedDifferencesBody = z
  .strictObject({
    differences: z.array(differenceBody).meta({ description: 'Those for which the decision counts.' }),
    refusals: z
      .array(z.strictObject({ id: z.string(), detail: z.string() }))
      .meta({ description: 'The others, and why.' }),
  })
  .meta({ id: 'DecidedDifferences' });

export const differenceDecisionBody = z
  .strictObject({
    reason: reasonField,
    proposedAt: seenProposalField.optional().meta({
      description:
        'The `at` of the proposal that you have seen, or null if there was none. The request is refused if somebody has made another one since. Left out: it applies to the present proposal.',
    }),
    kind: choiceField(POSITION_CAUSES)
      .optional()
      .meta({ description: 'To adopt a position: why it differs. Left out: `OTHER`.' }),
    price: decimalField.optional().meta({
      description: 'To adopt a position: at which the difference counts. Left out: the average price.',
    }),
    order: z.strictObject({ accountId: accountIdField, clientOrderId: clientOrderIdField }).optional().meta({
      description: 'To adopt a trade whose order the statement does not name, or names wrongly: that order.',
    }),
    alsoBookedAs: foreignIdField.optional().meta({
      description:
        'Needed to adopt a trade that is booked under another source: its name. It confirms that these are two trades.',
    }),
  })
  .meta({ id: 'DifferenceDecision' });
