import { setImmediate } from 'node:timers/promises';
import type { Context } from '@temporalio/activity';
import { limitLocalActivities } from '../../src/temporal/local-activity-slots';

/** Activities that share one slot. Each runs until it is ended, even if it was cancelled. */
function setup() {
  const factory = limitLocalActivities(1);
  const begun: string[] = [];
  const start = (name: string, isLocal = true) => {
    const aborting = new AbortController();
    const cancelled = new Promise((resolve) => {
      aborting.signal.addEventListener('abort', resolve);
    });
    const context = { info: { isLocal, activityType: name }, cancellationSignal: aborting.signal, cancelled };
    let end = (): void => undefined;
    const run = (): Promise<string> => {
      begun.push(name);
      return new Promise(
        (resolve) =>
          (end = () => {
            resolve(name);
          }),
      );
    };
    const { inbound } = factory(context as unknown as Context);
    const result = (inbound?.execute?.({ args: [], headers: {} }, run) ?? run()).catch(String);
    return {
      result,
      end: () => {
        end();
      },
      cancel: () => {
        aborting.abort('time is over');
      },
    };
  };
  return { start, begun: () => setImmediate().then(() => begun) };
}

describe('local activities', () => {
  test('wait for a slot, and regular ones do not', async () => {
    const { start, begun } = setup();
    const first = start('first');
    start('second');
    start('regular', false);
    expect(await begun()).toEqual(['first', 'regular']);
    first.end();
    expect(await first.result).toBe('first');
    expect(await begun()).toEqual(['first', 'regular', 'second']);
  });

  test('that book executions neither hold a slot nor wait for one', async () => {
    const { start, begun } = setup();
    const names = ['applyExecutions', 'acceptOrder', 'applyExecutions'];
    for (const name of names) start(name);
    expect(await begun()).toEqual(names);
  });

  test('whose time is over free their slot, or never begin', async () => {
    const { start, begun } = setup();
    const [running, waiting] = [start('running'), start('waiting')];
    start('next');
    waiting.cancel();
    running.cancel();
    expect(await waiting.result).toBe('time is over');
    expect(await begun()).toEqual(['running', 'next']);
  });
});
