import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { workflowBundlePath } from '../../src/temporal/worker';
import { replayHistories } from '../temporal/replay';
import { hasGroups, hasPlans } from './installations';
import { canStillRun, isOfNewestRelease } from './stored';

export interface RecordedHistory {
  readonly events: readonly {
    readonly eventType: string;
    readonly workflowExecutionStartedEventAttributes?: {
      readonly workflowId: string;
      readonly input: { readonly payloads: readonly { readonly data: string }[] };
    };
  }[];
}

/** The courses that `npm run histories` has recorded for every release, without those of orders. */
const COURSES = [
  ...['ask-venue', 'cancel-all', 'late', 'statements', 'verify-one-page', 'verify-pages'],
  ...['cleanup-done', 'cleanup-held', 'cleanup-refused', 'cleanup-retried'],
];
const MIN_ORDERS = 30;

/** Returns the histories of a release by their names. Only the latest release has `orders`. */
export function historiesOf(version: string, kind: '' | 'orders' = ''): Map<string, RecordedHistory> {
  const folder = join(__dirname, version, 'histories', kind);
  const files = existsSync(folder) ? readdirSync(folder).filter((file) => file.endsWith('.json')) : [];
  const read = (file: string) => JSON.parse(readFileSync(join(folder, file), 'utf8')) as RecordedHistory;
  return new Map(files.map((file) => [basename(file, '.json'), read(file)]));
}

/** An order's workflow checks that its id has the key of its input. */
export const workflowIdOf = ({ events }: RecordedHistory): string =>
  events[0]!.workflowExecutionStartedEventAttributes!.workflowId;

/** Tests that the histories replay. Those of orders have to unless a later migration stops the release's processes. */
export function testStoredHistories(versions: readonly string[]): void {
  test.each(versions)('the workflows of release %s replay under the current code', async (version) => {
    const others = historiesOf(version);
    const later = [
      ...(hasGroups(version) ? ['submission', 'stored-group-protected'] : []),
      ...(hasPlans(version) ? ['night'] : []),
    ];
    expect([...others.keys()]).toEqual(expect.arrayContaining([...COURSES, ...later]));
    const isRolling = isOfNewestRelease(version) && canStillRun(version);
    const orders = isRolling ? [...historiesOf(version, 'orders')] : [];
    expect(orders.length >= MIN_ORDERS).toBe(isRolling);
    const named = [...others, ...orders];
    const results = await replayHistories(
      { workflowBundle: { codePath: workflowBundlePath() } },
      named.map(([, history]) => ({ workflowId: workflowIdOf(history), history })),
    );
    expect(named.map(([name], index) => `${name}: ${results[index]!.error?.message ?? 'replays'}`)).toEqual(
      named.map(([name]) => `${name}: replays`),
    );
  });
}
