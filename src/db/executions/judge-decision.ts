import type { Noted } from '../known-names';
import type { PoolClient } from '../pool';
import { withoutDeferring } from '../transaction';
import { watchAccount } from '../valuation/change-checks';
import { decide, type Decided, type DecisionCommand, type ReadPayload } from './operator-decisions';
import { findSetAside } from './set-aside-events';

/** `decide` with the guard's notes. What a venue has reported is a fact, so the guard never refuses it. */
export async function decideWithNotes(
  connection: PoolClient,
  command: DecisionCommand,
  read: ReadPayload,
): Promise<Noted<Decided>> {
  const event = command.decision === 'discard' ? undefined : await findSetAside(connection, command.eventId);
  const content = event && read(event.payload, event.type);
  const named = content === undefined || 'fault' in content ? undefined : content.accountId;
  const judge = await watchAccount(connection, command.order?.accountId ?? named);
  const decided = await withoutDeferring(connection, () => decide(connection, command, read));
  return { ...decided, notes: await judge({ allowCloseOut: true }) };
}
