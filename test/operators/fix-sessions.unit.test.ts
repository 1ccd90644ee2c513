import { createServer } from 'node:http';
import { serve } from '../../src/platform/http-server';
import { createMetrics } from '../../src/platform/metrics';
import { checkFixSessions } from '../../src/services/shared/fix-sessions';

test.each([
  [{ up: 1, outside: 0, halted: 0 }, 'ok', 'all lines are up'],
  [{ up: 0, outside: 0, halted: 0 }, 'FAILED', 'not up: LMAX'],
  [{ up: 0, outside: 1, halted: 0 }, 'ok', 'closed by the schedule: LMAX'],
  [{ up: 0, outside: 1, halted: 1 }, 'FAILED', 'not up: LMAX'],
])('a FIX session with %j is %s', async ({ up, outside, halted }, state, detail) => {
  const metrics = createMetrics();
  const labels = { source: 'LMAX' };
  metrics.fixLineUp.set(labels, up);
  metrics.fixOutsideSchedule.set(labels, outside);
  metrics.fixHalted.set(labels, halted);
  const admin = createServer((_request, response) => {
    void metrics.registry.metrics().then((text) => response.end(text));
  });
  const { port, close } = await serve(admin, { host: '127.0.0.1', port: 0 });
  const result = await checkFixSessions([`http://127.0.0.1:${port}`]);
  await close();
  expect(result).toMatchObject({ state, detail });
});
