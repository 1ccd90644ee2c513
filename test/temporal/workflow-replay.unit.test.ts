import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { DefaultLogger, Runtime, Worker } from '@temporalio/worker';
import { DeterminismViolationError } from '@temporalio/workflow';
import { workflowBundlePath } from '../../src/temporal/worker';
import { historiesOf, workflowIdOf, type RecordedHistory } from '../releases/stored-histories';
import { withYieldRounds } from './workflow-bundles';
import { replayHistories } from './replay';

beforeAll(() => {
  Runtime.install({ logger: new DefaultLogger('ERROR') });
});

test('the replay fails if the current code would have written another history', async () => {
  const { events } = historiesOf('0.10.0').get('late')!;
  const withoutMarkers = events
    .filter(({ eventType }) => eventType !== 'EVENT_TYPE_MARKER_RECORDED')
    .map((event, index) => ({ ...event, eventId: String(index + 1) }));
  expect(withoutMarkers.length).toBeLessThan(events.length);
  const options = { workflowBundle: { codePath: workflowBundlePath() } };
  const [result] = await replayHistories(options, [{ workflowId: 'w', history: { events: withoutMarkers } }]);
  expect(result?.error).toBeInstanceOf(DeterminismViolationError);
});

// Recorded on an overloaded machine. The marker of a patch was taken out.
describe('a history in which a local activity outlived its task while a command was sent', () => {
  const history = JSON.parse(
    readFileSync(join(__dirname, 'slow-local-activity.json'), 'utf8'),
  ) as RecordedHistory;
  const replay = (share: number) =>
    Worker.runReplayHistory({ workflowBundle: withYieldRounds(share) }, history, workflowIdOf(history));

  test('replays', () => replay(1));

  test('replays with half of the rounds in which the workflow lets others go first', () => replay(0.5));

  test('does not replay without these rounds', async () => {
    await expect(replay(0)).rejects.toThrow(DeterminismViolationError);
  });
});

// A worker took this run over at the task of two replacements, and merged that task with the one before, which had delivered a fill.
// Once the replacements are in the history, the SDK keeps the two tasks apart. Such a run needs a repair.
describe('a history that a worker has continued after merging two tasks', () => {
  const text = readFileSync(join(__dirname, 'swapped-local-activities.json'), 'utf8');
  const replay = (history: unknown) =>
    Worker.runReplayHistory(
      { workflowBundle: { codePath: workflowBundlePath() } },
      history,
      workflowIdOf(history as RecordedHistory),
    );

  test('fails with an error, instead of giving a result to another step', async () => {
    await expect(replay(JSON.parse(text))).rejects.toThrow(DeterminismViolationError);
  });

  test('replays if the two tasks are one', async () => {
    const { events } = JSON.parse(text) as { events: { eventId: string }[] };
    const taskOfFill = ['19', '20', '21'];
    const emptySignal = events.find(({ eventId }) => eventId === '23');
    const merged = events.map((event) =>
      taskOfFill.includes(event.eventId) ? { ...emptySignal, eventId: event.eventId } : event,
    );
    await expect(replay({ events: merged })).resolves.toBeUndefined();
  });
});
