import { seeded } from '../support/seeded';

/** Everything that can go wrong. The number is how often it happens, compared with the others. */
const WEIGHTS = {
  'kill order-api': 2,
  'kill order-worker': 2,
  'kill fill-bridge': 2,
  'kill fill-bridge twice': 1,
  'kill quote-health': 1,
  'freeze order-api': 1,
  'freeze order-worker': 1,
  'freeze fill-bridge': 1,
  'crash PostgreSQL': 2,
  'kill a PostgreSQL backend': 1,
  'crash Temporal': 2,
  'crash Kafka': 2,
  'freeze Kafka': 1,
  'cut the connections to PostgreSQL': 1,
  'stall the connections to PostgreSQL': 1,
  'stall the connections to Temporal': 1,
  'silence the quote feed': 2,
  'reset workflows': 1,
  'repeat signals': 1,
  'read the topic again': 1,
  'trigger the cleanup twice': 1,
} as const;

const ADAPTER_FAULTS = ['kill the adapter', 'stop the adapter', 'freeze the adapter'] as const;
/** Only with two venues. */
const VENUE_FAULTS = ['fail main', 'fail b'] as const;
const STOP_FAULT = 'stop workflows' as const;
const KINDS = Object.keys(WEIGHTS) as (keyof typeof WEIGHTS)[];

export const FAULT_KINDS = [...KINDS, ...ADAPTER_FAULTS, ...VENUE_FAULTS, STOP_FAULT];
export type FaultKind = (typeof FAULT_KINDS)[number];

export const hitsServer = (kind: FaultKind): boolean => /PostgreSQL|Temporal|Kafka/.test(kind);

/** These faults happen in the middle of a mass cancel. */
export const hitsCancels = (kind: FaultKind): boolean => /^(kill|stop the|freeze|crash) /.test(kind);

export interface PlannedFault {
  readonly kind: FaultKind;
  /** Time since the start of the run. */
  readonly atMs: number;
  /** How long something is frozen, stalled, silent or down. */
  readonly durationMs: number;
}

const FIRST_AFTER_MS = 4_000;
const PAUSE_MS = { least: 1_500, most: 8_000 };
const ADAPTER_PAUSE_MS = { least: 15_000, most: 35_000 };
const STOP_PAUSE_MS = { least: 10_000, most: 30_000 };
const DURATION_MS = { least: 200, most: 10_000 };

/**
 * The faults of a run, in three tracks that overlap: those of Tekil and its servers, those of the adapter, and stopped workflows.
 * The same seed and length yield the same faults.
 */
export function planFaults(seed: number, lengthMs: number, hasTwoVenues = false): PlannedFault[][] {
  const random = seeded(seed);
  const between = ({ least, most }: typeof PAUSE_MS): number => Math.round(least + random() * (most - least));
  const bag = KINDS.flatMap((kind) => Array.from({ length: WEIGHTS[kind] }, () => kind));
  const faults: PlannedFault[] = [];
  for (let atMs = FIRST_AFTER_MS; atMs < lengthMs; atMs += between(PAUSE_MS)) {
    faults.push({ kind: bag[Math.floor(random() * bag.length)]!, atMs, durationMs: between(DURATION_MS) });
  }
  const turns = hasTwoVenues ? ADAPTER_FAULTS.flatMap((kind) => [...VENUE_FAULTS, kind]) : ADAPTER_FAULTS;
  const ofAdapter: PlannedFault[] = [];
  for (let atMs = FIRST_AFTER_MS + between(PAUSE_MS); atMs < lengthMs; atMs += between(ADAPTER_PAUSE_MS)) {
    const kind = turns.at((seed + ofAdapter.length) % turns.length)!;
    ofAdapter.push({ kind, atMs, durationMs: between(DURATION_MS) });
  }
  const stops: PlannedFault[] = [];
  for (let atMs = FIRST_AFTER_MS + between(PAUSE_MS); atMs < lengthMs; atMs += between(STOP_PAUSE_MS))
    stops.push({ kind: STOP_FAULT, atMs, durationMs: 0 });
  return [faults, ofAdapter, stops];
}
