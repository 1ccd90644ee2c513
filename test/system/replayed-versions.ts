import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { workflowBundlePath } from '../../src/temporal/worker';
import { replayHistories } from '../../src/temporal/worker-failures';
import { hasGroups, hasPlans } from '../releases/installations';

const HISTORIES = join(__dirname, 'histories');

/** The versions that have histories, oldest first. */
export const VERSIONS = readdirSync(HISTORIES).toSorted((a, b) =>
  a.localeCompare(b, 'en', { numeric: true }),
);

const SHAPES = [
  'acknowledged',
  'ask-venue',
  'busted-fill',
  'cancel-all',
  'cancelled',
  'cleanup-done',
  'cleanup-held',
  'cleanup-refused',
  'cleanup-retried',
  'continued-as-new',
  'created',
  'filled',
  'gate-retry',
  'good-till-date',
  'late',
  'partial',
  'refused',
  'rejected',
  'statements',
  'unacknowledged',
  'verify-one-page',
  'verify-pages',
];

export const historyOf = (version: string, shape: string): { events: { eventType: string }[] } =>
  JSON.parse(readFileSync(join(HISTORIES, version, `${shape}.json`), 'utf8')) as never;

/** Tests that the histories of these versions replay. Each version has one worker, which takes longer to start than a replay. */
export function testHistories(versions: readonly string[]): void {
  describe.each(versions)('the workflow histories of version %s', (version) => {
    const shapes = [
      ...SHAPES,
      ...(hasGroups(version) ? ['submission'] : []),
      ...(hasPlans(version) ? ['night'] : []),
    ].toSorted();
    const outcomes = new Map<string, Error | 'replayed'>();
    beforeAll(async () => {
      const options = { workflowBundle: { codePath: workflowBundlePath() } };
      const histories = shapes.map((shape) => ({ workflowId: shape, history: historyOf(version, shape) }));
      for (const { workflowId, error } of await replayHistories(options, histories))
        outcomes.set(workflowId, error ?? 'replayed');
    });

    test('are complete', () => {
      const names = readdirSync(join(HISTORIES, version)).map((file) => file.replace('.json', ''));
      expect(names.toSorted()).toEqual(shapes);
    });

    test.each(shapes)('replay under the current code: %s', (shape) => {
      expect(outcomes.get(shape)).toBe('replayed');
    });
  });
}
