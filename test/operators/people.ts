import { createApiKey } from '../../src/db/operators/api-keys';
import type { Pool } from '../../src/db/pool';

/** The staff of a desk, by their accounts. */
const PEOPLE = {
  ops: { scope: 'operator', mayMoveMoney: true },
  treasury: { scope: 'operator', mayMoveMoney: true },
  dealer: { scope: 'operator', mayMoveMoney: false },
  observer: { scope: 'observer', mayMoveMoney: false },
} as const;

export type Person = keyof typeof PEOPLE;

export async function aKeyOf(pool: Pool, name: Person): Promise<string> {
  const { scope, mayMoveMoney } = PEOPLE[name];
  return (await createApiKey(pool, name, scope, { mayMoveMoney })).key;
}
