import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { DefaultLogger, Runtime, Worker } from '@temporalio/worker';
import { DeterminismViolationError } from '@temporalio/workflow';
import { workflowBundlePath } from '../../src/temporal/worker';
import { WITHOUT_WORKFLOWS } from '../releases/records';
import { withYieldRounds } from '../support/yield-rounds';

const HISTORIES = join(__dirname, 'histories');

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

const historyOf = (version: string, shape: string): { events: { eventType: string }[] } =>
  JSON.parse(readFileSync(join(HISTORIES, version, `${shape}.json`), 'utf8')) as never;

beforeAll(() => {
  Runtime.install({ logger: new DefaultLogger('ERROR') });
});

describe.each(readdirSync(HISTORIES))('the workflow histories of version %s', (version) => {
  const shapes = WITHOUT_WORKFLOWS.includes(version) ? SHAPES : [...SHAPES, 'submission'].toSorted();

  test('are complete', () => {
    const names = readdirSync(join(HISTORIES, version)).map((file) => file.replace('.json', ''));
    expect(names.toSorted()).toEqual(shapes);
  });

  test.each(shapes)('replay under the current code: %s', async (shape) => {
    const options = { workflowBundle: { codePath: workflowBundlePath() } };
    await Worker.runReplayHistory(options, historyOf(version, shape), `replayed-${shape}`);
  });
});

test('the replay fails if the current code would have written another history', async () => {
  const [version = ''] = readdirSync(HISTORIES);
  const { events } = historyOf(version, 'filled');
  const withoutMarkers = events
    .filter(({ eventType }) => eventType !== 'EVENT_TYPE_MARKER_RECORDED')
    .map((event, index) => ({ ...event, eventId: String(index + 1) }));
  expect(withoutMarkers.length).toBeLessThan(events.length);
  const options = { workflowBundle: { codePath: workflowBundlePath() } };
  const replayed = Worker.runReplayHistory(options, { events: withoutMarkers });
  await expect(replayed).rejects.toThrow(DeterminismViolationError);
});

// Recorded on an overloaded machine; `resumesLast` was added to its input.
describe('a history in which a local activity outlived its task while a command was sent', () => {
  const history: unknown = JSON.parse(readFileSync(join(__dirname, 'slow-local-activity.json'), 'utf8'));
  const replay = (share: number) =>
    Worker.runReplayHistory({ workflowBundle: withYieldRounds(share) }, history);

  test('replays', () => replay(1));

  test('replays with half of the rounds in which the workflow lets others go first', () => replay(0.5));

  test('does not replay without these rounds', async () => {
    await expect(replay(0)).rejects.toThrow(DeterminismViolationError);
  });
});
