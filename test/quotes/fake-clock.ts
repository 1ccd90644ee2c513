import type { Now } from '../../src/domain/quote-gate';

/** A monotonic clock and a wall clock that the test controls. */
export interface FakeClock {
  monotonicMs: number;
  wallMs: number;
  readonly now: () => Now;
  /** Advances both clocks. */
  readonly advance: (ms: number) => void;
}

export function fakeClock(startMs = Date.parse('2026-03-14T10:00:00Z')): FakeClock {
  const clock: FakeClock = {
    monotonicMs: 1_000,
    wallMs: startMs,
    now: () => ({ monotonicMs: clock.monotonicMs, wallMs: clock.wallMs }),
    advance: (ms) => {
      clock.monotonicMs += ms;
      clock.wallMs += ms;
    },
  };
  return clock;
}
