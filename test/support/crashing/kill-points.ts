import type { ActivityDependencies } from '../../../activities';

export const KILL_POINTS = [
  'acceptOrder:before',
  'acceptOrder:after',
  'sendToVenue:before',
  'sendToVenue:after',
  'applyExecutions:before-commit',
  'applyExecutions:after-commit',
] as const;

export type KillPoint = (typeof KILL_POINTS)[number];

/** Ends this process like a power failure: nothing is flushed or closed. */
function killProcess(): void {
  process.kill(process.pid, 'SIGKILL');
}

/** Dependencies of the activities that kill the process at the given point. */
export function withKillPoint(deps: ActivityDependencies, point: KillPoint): ActivityDependencies {
  const at = (name: KillPoint) => () => {
    if (name === point) killProcess();
  };
  return {
    ...deps,
    askGate: async (symbol) => {
      const verdict = await deps.askGate(symbol);
      at('acceptOrder:before')();
      return verdict;
    },
    announceAnswer: (key, answer) => {
      at('acceptOrder:after')();
      deps.announceAnswer(key, answer);
    },
    publishCommand: async (...message) => {
      at('sendToVenue:before')();
      await deps.publishCommand(...message);
      at('sendToVenue:after')();
    },
    applyExecutionsHooks: {
      beforeCommit: at('applyExecutions:before-commit'),
      afterCommit: at('applyExecutions:after-commit'),
    },
  };
}

/** Reads this process's kill point from its environment. */
export function killPointOfProcess(): KillPoint {
  const given = process.env['TEKIL_TEST_KILL_POINT'];
  const point = KILL_POINTS.find((each) => each === given);
  if (point === undefined) throw new Error(`TEKIL_TEST_KILL_POINT must be one of ${KILL_POINTS.join(', ')}`);
  return point;
}
