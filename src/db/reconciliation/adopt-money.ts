import { hash } from 'node:crypto';
import type { DifferenceBody } from '../../contracts/differences';
import { assert } from '../../domain/assert';
import { decimal, decimalText, ZERO } from '../../domain/decimal';
import type { Movement } from '../../domain/movement';
import { findObstacles } from '../money/movement-obstacles';
import { lockMovements } from '../money/movement-locks';
import { adoptMovement } from '../executions/movements';
import { allRows, firstRow, rfc3339, type PoolClient } from '../pool';
import { DifferenceRefusedError } from './difference-refused';

type MoneyDifference = Pick<DifferenceBody, 'source' | 'accountId' | 'symbol' | 'money' | 'theirs' | 'ours'>;

/** Equal amounts this close together are taken for one movement. Daily financing is further apart. */
const SAME_MOVEMENT = '12 hours';

/**
 * Checks the proposal to adopt an amount, and books it once it is decided. The account's movements must be locked.
 * @returns the movement with the adopted amount, and the revision that it overrides
 * @throws {DifferenceRefusedError}
 */
export async function adoptMoney(
  connection: PoolClient,
  difference: DifferenceBody,
): Promise<{ readonly movement?: Movement }> {
  const { source, accountId, symbol: currency, money, theirs, ours, decision } = difference;
  assert(
    money != null && accountId !== null && theirs?.executedAt !== undefined,
    'an amount that can be adopted is complete',
  );
  const { kind } = money;
  if (kind === 'BALANCE')
    throw new DifferenceRefusedError(
      'impossible',
      'a balance is not adopted: book what is missing, or a transfer of the kind CORRECTION',
    );
  if (ours === null) await refuseEqualMovement(connection, difference);
  const [main, ...others] = await findMovements(connection, difference);
  const amount = decimalText(decimal(theirs.quantity).minus(sumOf(others)));
  const movement = {
    ...(main ?? {
      source,
      accountId,
      kind,
      currency,
      revision: 0,
      occurredAt: theirs.executedAt,
      ...(await newIdentity(connection, difference)),
    }),
    amount,
  };
  const [obstacle] = await findObstacles(connection, [movement]);
  if (obstacle !== undefined) throw new DifferenceRefusedError('impossible', obstacle.fault);
  if (decision === null) return {};
  await adoptMovement(connection, movement);
  return { movement };
}

/** Books an adoption that a restore has lost, unless the venue's later reports have replaced it. */
export async function adoptMoneyAgain(connection: PoolClient, movement: Movement): Promise<void> {
  const { source, accountId, kind, movementId, revision, executionId, currency } = movement;
  await lockMovements(connection, [accountId]);
  const later = await firstRow(connection, {
    text: `
      select from movements
      where source = $1::text and account_id = $2::text and kind = $3::text and revision > $5::integer
        and (movement_id = $4::text or $5::integer = 0 and execution_id = $6::text and currency = $7::text)
      limit 1`,
    values: [source, accountId, kind, movementId, revision, executionId, currency],
  });
  if (later === undefined) await adoptMovement(connection, movement);
}

function sumOf(movements: readonly Movement[]) {
  return movements.reduce((sum, { amount }) => sum.plus(amount), ZERO);
}

/** The movements that make up Tekil's side. The first one takes the difference: an adopted one, or else the largest. */
async function findMovements(
  connection: PoolClient,
  { source, accountId, symbol, money }: MoneyDifference,
): Promise<Movement[]> {
  const rows = await allRows<{ movement: Movement }>(connection, {
    text: `
      select json_strip_nulls(json_build_object(
        'source', source, 'accountId', account_id, 'kind', kind, 'movementId', movement_id, 'revision', revision,
        'currency', currency, 'amount', amount::text, 'executionId', execution_id, 'symbol', symbol,
        'occurredAt', ${rfc3339('occurred_at')})) as "movement"
      from compared_movements($1::text, $2::text, $3::text, $4::jsonb)
      order by adoption > 0 and amount <> 0 desc, abs(amount) desc, revision desc, movement_id`,
    values: [source, accountId, symbol, money],
  });
  return rows.map(({ movement }) => movement);
}

/**
 * Names a movement that the venue hasn't reported. Its report replaces it if it has the same id, or belongs to the same fill.
 * @throws {DifferenceRefusedError} if its id is in use: a movement has one currency
 */
async function newIdentity(
  connection: PoolClient,
  { source, accountId, symbol, money }: MoneyDifference,
): Promise<Pick<Movement, 'movementId' | 'executionId' | 'symbol'>> {
  const {
    kind,
    movementId = `statement-${hash('sha256', JSON.stringify([symbol, money])).slice(0, 16)}`,
    executionId = movementId,
  } = money ?? {};
  const used = await firstRow<{ currency: string }>(connection, {
    text: `
      select currency as "currency" from current_movements
      where source = $1::text and account_id = $2::text and kind = $3::text and movement_id = $4::text`,
    values: [source, accountId, kind, movementId],
  });
  if (used !== undefined)
    throw new DifferenceRefusedError('impossible', `${kind} ${movementId} is booked in ${used.currency}`);
  const fill = await firstRow<Pick<Movement, 'executionId' | 'symbol'>>(connection, {
    text: `
      select execution_id as "executionId", symbol as "symbol" from fills
      where source = $1::text and account_id = $2::text and execution_id = $3::text`,
    values: [source, accountId, executionId],
  });
  return { movementId, ...fill };
}

/** A statement and a venue may give one movement different ids or kinds. */
async function refuseEqualMovement(
  connection: PoolClient,
  { source, accountId, symbol, theirs }: MoneyDifference,
): Promise<void> {
  const equal = await firstRow<{ name: string }>(connection, {
    text: `
      select kind || ' ' || movement_id as "name" from current_movements m
      where source = $1::text and account_id = $2::text and currency = $3::text and amount = $4::numeric and revision > 0
        and occurred_at between $5::timestamptz - $6::interval and $5::timestamptz + $6::interval
        and not is_named_movement(source, account_id, currency, kind, movement_id, execution_id)
      limit 1`,
    values: [source, accountId, symbol, theirs?.quantity, theirs?.executedAt, SAME_MOVEMENT],
  });
  if (equal === undefined) return;
  throw new DifferenceRefusedError(
    'impossible',
    `the venue has reported this amount as ${equal.name}, so it would count twice. Accept the difference instead`,
  );
}
