import { storeCommands } from '../../src/venues/kit/journal-commands';
import { anIdentifiedCommand } from './venue-commands';
import { waitFor } from '../support/wait-for';
import { journal } from './report-journal';

const ORDER = { command: anIdentifiedCommand(), state: 'waiting', isForeign: false } as const;
const range = (first: string, last = first) => ({ partition: 3, first, last });
const progress = async () => (await journal.pool.query<object>('select offsets, has_gap from progress')).rows;

beforeEach(() => journal.pool.query(`update progress set offsets = '{}', has_gap = false`));

test('offsets are stored with new, known and no commands, and a skipped one is a gap', async () => {
  expect((await storeCommands(journal.lock, [ORDER], range('0'))).size).toBe(1);
  expect((await storeCommands(journal.lock, [ORDER], range('1'))).size).toBe(0);
  await storeCommands(journal.lock, [], range('2', '4'));
  expect(await progress()).toEqual([{ offsets: { 3: 5 }, has_gap: false }]);
  await storeCommands(journal.lock, [], range('6'));
  expect(await progress()).toEqual([{ offsets: { 3: 7 }, has_gap: true }]);
});

test('a command that waits for a report of its order lets that store its position', async () => {
  await storeCommands(journal.lock, [ORDER], range('0'));
  const reporting = await journal.pool.connect();
  await reporting.query('begin; update orders set is_open = false');
  const storing = storeCommands(journal.lock, [ORDER], range('1'));
  try {
    await waitFor('the command to wait', async () => {
      const { rows } = await reporting.query(
        'select from pg_locks where not granted and pg_backend_pid() = any (pg_blocking_pids(pid))',
      );
      return rows.length > 0;
    });
    await reporting.query('select from progress for update nowait');
  } finally {
    await reporting.query('rollback');
    reporting.release();
    await storing;
  }
  expect(await progress()).toEqual([{ offsets: { 3: 2 }, has_gap: false }]);
});
