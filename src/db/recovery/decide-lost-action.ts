import type { LostActionDecision } from '../../contracts/system-state';
import { recordAction, type Author } from '../audit-log';
import { DecisionRefusedError } from '../executions/operator-decisions';
import { FieldRefusedError } from '../known-names';
import { findPublicationState } from '../books';
import type { Pool, PoolClient } from '../pool';
import { AdjustmentRefusedError } from '../positions/book-adjustment';
import { DayNotClosableError } from '../reconciliation/store-reports';
import { DifferenceRefusedError } from '../reconciliation/difference-refused';
import { inTransaction } from '../transaction';
import {
  closeLostActions,
  findLostKind,
  listLostAfter,
  lockLostAction,
  LostActionRefusedError,
  markAsRepetition,
  type LostAction,
} from './lost-actions';
import { listActionsSince } from './published-actions';
import { replayOf, type ReplayParts } from './replays';
import { changesOf, SETTING_ACTIONS, settingOf } from './settings';

const REFUSALS = [AdjustmentRefusedError, DayNotClosableError, DecisionRefusedError, DifferenceRefusedError];

/**
 * Applies a lost action again, or dismisses it. A repeated decision changes nothing.
 * @throws {LostActionRefusedError}
 */
export async function decideLostAction(
  pool: Pool,
  { number, decision, ...author }: LostActionDecision & Author,
  parts: ReplayParts,
): Promise<void> {
  const state = decision === 'apply' ? 'applied' : 'dismissed';
  const needsSnapshot = (await findLostKind(pool, number)) === 'close day';
  const entry = await inTransaction(pool, async (connection) => {
    if (needsSnapshot) await connection.query('set transaction isolation level repeatable read');
    const lost = await lockLostAction(connection, number);
    if (lost === undefined)
      throw new LostActionRefusedError(`there is no lost action with the number ${number}`);
    if (lost.state === state) return lost.entry;
    if (lost.state !== 'waiting') throw new LostActionRefusedError(`it is ${lost.state} already`);
    await markAsRepetition(connection, lost.id);
    if (decision === 'apply') await apply(connection, lost, author, parts).catch(refuse);
    await recordAction(connection, {
      ...author,
      action: `${decision} lost action`,
      subject: lost.text,
      before: { state: lost.state },
      after: { state },
      input: { [state]: await closeLostActions(connection, state, [lost.id]) },
    });
    return lost.entry;
  });
  await settingOf(entry)?.spread?.(pool);
}

async function apply(
  connection: PoolClient,
  { number, entry, canBeApplied }: LostAction,
  author: Author,
  parts: ReplayParts,
): Promise<void> {
  if (!canBeApplied) throw new LostActionRefusedError('it has to be done by hand; dismiss it afterwards');
  if ((await findPublicationState(connection)).books !== 'complete')
    throw new LostActionRefusedError('"tekil recover" has to finish first');
  const setting = settingOf(entry);
  if (setting === undefined) {
    await replayOf(entry)?.(connection, parts);
    return;
  }
  const current = await setting.read(connection);
  const later = [
    ...(await listLostAfter(connection, number, SETTING_ACTIONS)),
    ...(await listActionsSince(connection, entry.at, SETTING_ACTIONS)),
  ];
  const changes = changesOf(setting, current, later.map(settingOf));
  if (changes.size > 0) await setting.write(connection, changes, author);
  else if (changesOf(setting, current).size > 0)
    throw new LostActionRefusedError(`a later change of the ${setting.name} has replaced it; dismiss it`);
}

function refuse(error: unknown): never {
  if (error instanceof FieldRefusedError)
    throw new LostActionRefusedError(`${error.field} ${error.message}`, { cause: error });
  if (error instanceof Error && REFUSALS.some((kind) => error instanceof kind))
    throw new LostActionRefusedError(error.message, { cause: error });
  throw error;
}
