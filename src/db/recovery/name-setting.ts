import { accountNameBody } from '../../contracts/accounts';
import type { PublishedAction } from '../../contracts/published';
import { changeDisplayName, lockDisplayName } from '../operators/accounts';
import type { Setting } from './setting';

/** A name permits nothing, so it never waits for an operator. */
export function accountName({ input }: PublishedAction): Setting<string | null> {
  const { accountId, displayName } = accountNameBody.parse(input);
  return {
    name: `display name of ${accountId}`,
    values: new Map([['', displayName]]),
    read: async (connection) => new Map([['', await lockDisplayName(connection, accountId)]]),
    write: (connection, _, author) => changeDisplayName(connection, { accountId, displayName }, author),
    restrict: (_, lost) => lost,
  };
}
