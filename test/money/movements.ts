import type { KafkaMessage } from 'kafkajs';
import { takeMovements } from '../../src/db/executions/movements';
import type { Pool } from '../../src/db/pool';
import type { Movement } from '../../src/domain/movement';
import type { FeedSources } from '../../src/kafka/parse-execution';
import { readMovements } from '../../src/kafka/parse-movement';

/** A commission of 1 USD for the fill whose id is that of the account. */
export function aFee(accountId: string, change: Partial<Movement> = {}): Movement {
  return {
    ...{ source: 'TEST', accountId, kind: 'FEE', movementId: 'E1:commission', revision: 1 },
    ...{ currency: 'USD', amount: '-1', executionId: accountId, occurredAt: '2026-03-14T09:26:53Z' },
    ...change,
  };
}

let offset = 0;

/** Treats values, or their texts, as fill-bridge does. The source B belongs to the venue b. */
export async function deliverMovements(
  pool: Pool,
  values: readonly unknown[],
  feed: FeedSources = {},
): Promise<void> {
  const messages = values.map((value) => {
    offset += 1;
    const text = typeof value === 'string' ? value : JSON.stringify(value);
    return {
      key: null,
      value: value === null ? null : Buffer.from(text),
      offset: String(offset),
      timestamp: String(Date.now()),
    } as KafkaMessage;
  });
  const claim = () => Promise.resolve(new Map([['B', 'b']]));
  await takeMovements(
    pool,
    await readMovements({ topic: 'movements', partition: 0, ...feed }, messages, claim),
  );
}

export async function balancesOf(pool: Pool, accountId: string): Promise<Record<string, string>> {
  const { rows } = await pool.query<{ currency: string; balance: string }>(
    'select currency, trim_scale(balance)::text as balance from balances where account_id = $1 and balance <> 0',
    [accountId],
  );
  return Object.fromEntries(rows.map(({ currency, balance }) => [currency, balance]));
}
