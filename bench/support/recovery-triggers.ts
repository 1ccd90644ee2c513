import { setTimeout as pause } from 'node:timers/promises';
import { signalFamily } from '../../test/cluster/signal-family';
import { BURSTS } from './recovery-bursts';
import { FIGURES } from './recovery-figures';
import { FLOODS } from './recovery-floods';
import { NEIGHBOURS } from './recovery-neighbours';
import { USUAL_LOAD, type Trigger } from './recovery-run';

/** All triggers of the benchmark `recovery`. */

const STEADY: Trigger = {
  load: 0.9,
  beforeMs: 10_000,
  lastsMs: 30_000,
  afterMs: [0, 0],
  aims: [[FIGURES.overloaded, 'at most', 0]],
  prepare: () => ({ act: ({ untilMs }) => pause(untilMs - Date.now()) }),
};

/** Temporal has its databases in the same PostgreSQL, so that trigger stops both. */
const STANDSTILLS = {
  'fill-bridge': standstillOf('fill-bridge'),
  temporal: standstillOf('Temporal'),
  postgres: standstillOf('PostgreSQL'),
  kafka: standstillOf('Kafka'),
};

function standstillOf(program: string): Trigger {
  return {
    load: USUAL_LOAD,
    beforeMs: 10_000,
    lastsMs: 20_000,
    afterMs: [0, 70_000],
    measuresReturn: true,
    isStandstill: true,
    aims: [[FIGURES.back, 'at most', 30]],
    prepare: ({ rig, defer }) => ({
      act: async ({ untilMs }) => {
        const signal = signalFamily(rig.processes[program] ?? NaN, 'freeze');
        const thaw = (): void => {
          signal('SIGCONT');
        };
        // Before the process is told to stop.
        defer(thaw);
        await pause(untilMs - Date.now());
        thaw();
      },
    }),
  };
}

export const TRIGGERS: Readonly<Record<string, Trigger>> = {
  none: STEADY,
  ...STANDSTILLS,
  ...BURSTS,
  ...FLOODS,
  ...NEIGHBOURS,
};

/** Names that stand for several triggers. */
export const TRIGGER_SETS: Readonly<Record<string, readonly string[]>> = {
  standstills: Object.keys(STANDSTILLS),
  bursts: Object.keys(BURSTS),
  floods: Object.keys(FLOODS),
  neighbours: Object.keys(NEIGHBOURS),
};

/** Returns each named trigger once, after the one whose figures it needs. Those that spoil their servers come last. */
export function selectTriggers(names: readonly string[]): (readonly [name: string, Trigger])[] {
  const named = names.flatMap((name) => TRIGGER_SETS[name] ?? name);
  const needed = new Set(named.flatMap((name) => [TRIGGERS[name]?.follows ?? name, name]));
  return [...needed]
    .flatMap((name) => Object.entries(TRIGGERS).filter(([each]) => each === name))
    .toSorted(([, a], [, b]) => Number(a.spoilsServers ?? false) - Number(b.spoilsServers ?? false));
}
