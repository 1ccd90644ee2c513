import type { RunBody, VenueMessages } from '../contracts/operator-views';
import type { GateBoard } from '../contracts/quote-gate';
import type { FixSessionBody } from '../contracts/system-state';
import type { ReadPayload } from '../db/executions/operator-decisions';
import type { AskGate } from '../db/order-groups/with-quotes';
import type { DuplicateLog } from '../db/orders/duplicates';
import type { Pool } from '../db/pool';
import type { OrderKey } from '../domain/order';
import type { GroupKey, GroupRequest } from '../domain/order-groups/group';
import type { JournalTimes } from '../domain/order-steps';
import type { NamedResult } from '../platform/check-result';
import type { Logger } from '../platform/logger';
import type { Metrics } from '../platform/metrics';
import type { ExecutionDelivery } from '../temporal/interfaces';
import type { EventStreams } from './orders/event-streams';
import type { SubmitOrderDeps } from './orders/submit-order';
import type { CloseQueue } from './positions/close-queue';
import type { RequestLimits } from './request-limits';
import type { RequestLine } from './request-line';
import type { QuoteStreams } from './trading/quote-streams';
import type { QuotesOf } from './trading/watched-quotes';

/** The parts of every API. */
export interface ApiDeps {
  readonly pool: Pool;
  /** For API keys only, so that a flood of unknown ones takes no connection from orders. */
  readonly keyPool: Pool;
  readonly requestLimits: RequestLimits;
  /** Proxies whose `X-Forwarded-For` is true, as addresses or networks. */
  readonly trustedProxies: readonly string[];
  readonly metrics: Metrics;
  readonly logger: Logger;
  readonly bodyLimitBytes: number;
  /** A request that takes longer is answered with DEADLINE_EXCEEDED. */
  readonly requestDeadlineMs: number;
}

/** What it takes to send and replace orders. */
export interface OrderDeps extends SubmitOrderDeps {
  readonly metrics: Metrics;
  readonly duplicates: DuplicateLog;
}

/** The parts of the operators' routes, which order-api and console serve. */
export interface OperatorDeps extends OrderDeps {
  readonly executions: ExecutionDelivery;
  readonly eventStreams: EventStreams;
  /** The heading of clients' statements. */
  readonly firmName?: string | undefined;
  /** Parses the payload of an execution that was set aside. */
  readonly readPayload: ReadPayload;
  /** For cancels only, so that a flood of orders takes no connection from them. */
  readonly cancelPool: Pool;
  /** Publishes the recorded cancels now. A process without an order worker leaves them to the others. */
  readonly publishCancels: () => Promise<void>;
  /** Asks the quote gate about a new order group. */
  readonly askGate: AskGate;
  /** Maximum number of open order groups of one account. */
  readonly maxOpenGroups: number;
  /** Returns true if a new group would have to wait for the work of earlier ones. Rejects if Temporal is down. */
  readonly areGroupsBehind: (key: GroupKey) => Promise<boolean>;
  readonly closeQueue: CloseQueue;
  /** How long the answer to a change of exits waits for its publication. Default: 2 s. */
  readonly publicationWaitMs?: number;
  /** Publishes the stored commands of groups now. A process without an order worker leaves them to the others. */
  readonly publishGroupCommands?: () => Promise<void>;
  /** Starts the workflow of a group. */
  readonly wakeGroup: (request: GroupRequest) => Promise<void>;
  /** Makes the venue report everything about an order again. */
  readonly findRuns: (key: OrderKey) => Promise<RunBody[]>;
  readonly readVenueMessages: (key: OrderKey) => Promise<VenueMessages>;
  readonly readJournalTimes: (key: OrderKey) => Promise<JournalTimes>;
  readonly traceIdOf: (key: OrderKey) => string;
  readonly checkSystem: () => Promise<NamedResult[]>;
  readonly readFixSessions: () => Promise<FixSessionBody[]>;
  /** Reads the quotes whose symbol contains the filter. Rejects if the gate doesn't answer. */
  readonly readQuotes: (filter: string) => Promise<GateBoard>;
}

/** The parts of the public API. */
export interface AppDeps extends ApiDeps, OperatorDeps {
  readonly requestLine: RequestLine;
  readonly quotesOf: QuotesOf;
  readonly quoteStreams: QuoteStreams;
  /** For requests with several orders. */
  readonly batchBodyLimitBytes: number;
}
