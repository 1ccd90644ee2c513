import type { InstrumentTerms, VenueInstruments } from '../src/contracts/instrument-names';
import type { OrderOriginHeader } from '../src/contracts/order-groups';
import type { StoredAnswer } from '../src/contracts/order-messages';
import type { VenueCommand } from '../src/contracts/venue-command';
import type { Pool } from '../src/db/pool';
import type { TransactionHooks } from '../src/db/transaction';
import type { OrderKey } from '../src/domain/order';
import type { GateVerdict } from '../src/domain/quote-gate';
import type { Route } from '../src/domain/venue';
import type { SymbolFinders } from '../src/kafka/venue-commands';
import type { Metrics } from '../src/platform/metrics';

/** The dependencies of the order activities. Tests replace some of them with ones that fail. */
export interface ActivityDependencies extends SymbolFinders {
  readonly pool: Pool;
  /** Rejects if the gate doesn't answer in time. No answer never means "open". */
  readonly askGate: (symbol: string) => Promise<GateVerdict>;
  /** Resolves when all in-sync replicas have acknowledged the command. */
  readonly publishCommand: (
    command: VenueCommand,
    instruments: VenueInstruments,
    route: Route | undefined,
    terms: InstrumentTerms | undefined,
    origin?: OrderOriginHeader,
  ) => Promise<void>;
  /** Passes a committed answer to the requests of this process that wait for it. */
  readonly announceAnswer: (key: OrderKey, answer: StoredAnswer) => void;
  readonly metrics: Metrics;
  readonly applyExecutionsHooks?: TransactionHooks;
}
