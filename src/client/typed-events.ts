import type { ErrorCode, Schemas } from './operations';

/** The members of every report of a venue. */
interface Report {
  readonly source: string;
  readonly executionId: string;
  readonly executedAt: string;
  readonly venueOrderId?: string;
  readonly reason?: string;
}

interface Trade {
  readonly quantity: string;
  readonly price: string;
}

/** The order and the position afterwards. Absent if the report has not changed the position. */
interface Effect {
  readonly order?: Pick<Schemas['Order'], 'status' | 'cumulativeQuantity'>;
  readonly position?: Pick<Schemas['Position'], 'quantity' | 'averagePrice' | 'realisedProfit'>;
}

/** As the fill was listed right after its booking. The events of releases up to 0.10.0 have none of it. */
type Outcome = Pick<
  Schemas['Fill'],
  'cause' | 'groupId' | 'realisedProfit' | 'profitCurrency' | 'displayProfit'
>;

interface Amendment extends Report, Effect {
  /** The fill that is cancelled or corrected. */
  readonly refExecutionId: string;
}

/** An order that never reached the venue ends without a report. */
interface End extends Partial<Report> {
  readonly cumulativeQuantity?: string;
}

interface Attempt {
  readonly attempt: number;
}

/** The state of a group after a change, among the events of its first order. */
type GroupChange = Pick<
  Schemas['OrderGroup'],
  'groupId' | 'status' | 'filledQuantity' | 'openQuantity' | 'protectedQuantity'
>;

type GivenUp = `${'CANCEL' | 'REPLACE' | 'STATUS_REQUEST'}_${'UNANSWERED' | 'UNSENT'}` | 'UNACKNOWLEDGED';
type ForOperators = 'QUARANTINED' | 'REPORT_SET_ASIDE' | 'OPERATOR_DECISION' | 'MENDED';

interface Details extends Record<GivenUp, Attempt>, Record<ForOperators, Readonly<Record<string, unknown>>> {
  ACCEPTED: { readonly venue?: string };
  REFUSED: { readonly code: string; readonly detail: string };
  NEW: Report;
  FILL: Report & Trade & Effect & Outcome;
  BUST: Amendment;
  CORRECT: Amendment & Trade;
  REJECTED: Report;
  CANCELLED: End;
  EXPIRED: End;
  CANCEL_REQUESTED: Attempt;
  CANCEL_REJECTED: Report & Attempt;
  REPLACE_REQUESTED: Schemas['ReplaceRequest'];
  REPLACE_REFUSED: Schemas['ReplaceRequest'] & { readonly reason: string };
  REPLACED: Report & Attempt;
  REPLACE_REJECTED: Report & Attempt;
  STATUS: Report &
    Attempt & { readonly orderStatus: 'LIVE' | 'FILLED' | 'CANCELLED' | 'REJECTED' | 'EXPIRED' };
  GROUP_CHANGED: GroupChange;
  EXITS_CHANGED: Schemas['ExitChange'];
  EXITS_REFUSED: Schemas['ExitChange'] & {
    readonly refusal: { readonly code: ErrorCode; readonly detail: string };
  };
}

export type GroupEventType = 'GROUP_CHANGED' | 'EXITS_CHANGED' | 'EXITS_REFUSED';

/** Without those of groups, so that a program which handles each of its values keeps compiling. */
export type EventType = Exclude<keyof Details, GroupEventType>;

/** An event whose `type` determines its `detail`. A later release may add types: ignore those that you don't know. */
export type TypedEvent<Type extends EventType | GroupEventType = EventType> = {
  [Each in Type]: Omit<Schemas['StreamedEvent'], 'type' | 'detail'> & {
    readonly type: Each;
    readonly detail: Details[Each];
  };
}[Type];
