import { z } from 'zod';
import type { GroupKey } from '../domain/order-groups/group';
import type { OrderKey } from '../domain/order';
import { problemBody, type Problem } from './error-codes';
import { accountIdField, choiceField, timestampField } from './fields';
import { orderBody, orderRequestBody } from './order-api';
import { groupBody, groupRequestBody } from './order-groups';

/**
 * The inputs and results of the public workflows `submitOrder` and `submitOrderGroup`, and what they exchange with their activities.
 * All of it is stored in histories. After a release, a field must never be renamed or change its meaning.
 */

const SUBMISSION_FIELDS = {
  accountId: accountIdField.meta({ description: 'It must be listed in `TEMPORAL_SUBMISSION_ACCOUNTS`.' }),
  waitUntil: choiceField(['answered', 'ended']).exactOptional().meta({
    description:
      '`answered`, the default: until it is accepted or refused. `ended`: also until it has ended, and cancelling the workflow cancels it.',
  }),
  notAfter: timestampField.exactOptional().meta({
    description:
      'It is refused as `EXPIRED` after this time. Default: five minutes after the start of the workflow.',
  }),
};

export const submitOrderInput = orderRequestBody.safeExtend(SUBMISSION_FIELDS);
export const submitGroupInput = groupRequestBody.safeExtend({
  ...SUBMISSION_FIELDS,
  cancels: choiceField(['group', 'entry']).exactOptional().meta({
    description:
      'What cancelling the workflow cancels, with `waitUntil: "ended"`. `entry`, the default: only what opens a position; the result comes when that has ended, and the exits stay. `group`: all its orders, also the exits.',
  }),
});

const ANSWER_FIELDS = {
  status: z.literal([201, 409, 422]).meta({
    description: '201: accepted. 409: refused. 422: the id was already used for other content.',
  }),
  replayed: z.boolean().meta({
    description:
      'True if this is the stored answer to an earlier request, which may be one of the same workflow.',
  }),
};
const BODY = { description: 'The body of the HTTP answer: a problem unless `status` is 201.' };
const ENDED = { description: 'As it has ended. Present if `waitUntil` is `ended` and `status` is 201.' };

export const submitOrderResult = z.object({
  ...ANSWER_FIELDS,
  body: z.union([orderBody, problemBody]).meta(BODY),
  order: orderBody.optional().meta(ENDED),
});

export const submitGroupResult = z.object({
  ...ANSWER_FIELDS,
  body: z.union([groupBody, problemBody]).meta(BODY),
  group: groupBody.optional().meta(ENDED),
});

export type SubmissionResult = z.output<typeof submitOrderResult> | z.output<typeof submitGroupResult>;

export type SubmissionKind = 'order' | 'group';

/** Who submits, for the order's timeline. */
export interface Caller {
  /** The parent workflow, or the submission itself if a client has started it. */
  readonly workflowId: string;
  /** The first run of the submission. */
  readonly runId: string;
  /** Present if the submission is a child. */
  readonly parent?: ParentRun;
}

export type ParentRun = Readonly<Record<'workflowId' | 'runId', string>>;

/** Part of the result of both activities. */
export interface FoundCancel {
  /** Present if the parent had asked for a cancel that Temporal hasn't delivered. The attempt has acted on it. */
  readonly isCancelled?: true;
}

/** The argument of the activity `placeSubmission`. */
export interface PlaceCommand {
  readonly kind: SubmissionKind;
  /** As the caller has given it. The activity validates it. */
  readonly input: unknown;
  readonly caller: Caller;
  /** When the submission has started; RFC 3339. */
  readonly startedAt: string;
  /** True if an earlier attempt may have placed it. */
  readonly mayBePlaced: boolean;
  /** True if it must not be placed any more. The attempt still finds out what has become of earlier ones. */
  readonly isCancelled: boolean;
}

/** Nothing is known yet, and the workflow tries again later. */
export interface Postponed {
  readonly outcome: 'postponed';
  readonly reason: string;
}

export type PlaceResult =
  | Postponed
  /** The request can't be valid, so the workflow fails. */
  | { readonly outcome: 'invalid'; readonly problem: Problem }
  /** `awaited` is present if the workflow has to wait for its end. */
  | {
      readonly outcome: 'answered';
      readonly result: SubmissionResult;
      readonly awaited?: FollowCommand['awaited'];
    };

/** The argument of the activity `followSubmission`. */
export interface FollowCommand {
  readonly awaited: OrderKey | GroupKey;
  readonly caller: Caller;
  /** True if it is to be cancelled. */
  readonly isCancelled: boolean;
  /** True if the input asks for a cancel of the whole group. */
  readonly cancelsExits?: boolean;
}

export type FollowResult =
  | Postponed
  /** `awaited` is present if the workflow now waits for only this order of its group. */
  | { readonly outcome: 'open'; readonly status: string; readonly awaited?: OrderKey }
  | {
      readonly outcome: 'ended';
      readonly ended:
        | Pick<z.output<typeof submitOrderResult>, 'order'>
        | Pick<z.output<typeof submitGroupResult>, 'group'>;
    };

/** What order-api does for the submission workflows. Both functions are safe to repeat. */
export interface Submissions {
  readonly place: (command: PlaceCommand) => Promise<PlaceResult>;
  readonly follow: (command: FollowCommand) => Promise<FollowResult>;
}
