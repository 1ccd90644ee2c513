import type { ReactElement } from 'react';
import { Action, textIn } from '../actions/action';
import { Text } from '../actions/fields';
import { Stored } from '../actions/stored';
import { startIn } from '../actions/stored-values';
import { api, dataOf } from '../api/api';
import type { Client } from '../api/client';

/** An empty name removes it. */
export function Rename({
  accountId,
  displayName,
}: Client & { readonly displayName: string | undefined }): ReactElement {
  const read = async () =>
    (await dataOf(api.GET('/v1/operator/accounts', { params: { query: { accountId } } }))).accounts[0];
  return (
    <Action
      name="Rename"
      verb="Save the name"
      effect={`Search finds this name, and printed pages show it. The id stays ${accountId}.`}
      run={(reason, form) =>
        api.PATCH('/v1/operator/accounts/{accountId}', {
          params: { path: { accountId } },
          body: {
            displayName: textIn(form, 'displayName') || null,
            expected: startIn(form).expected,
            reason,
          },
        })
      }
    >
      <Stored<object> names={['displayName']} shown={{ displayName }} read={read}>
        <Text label="Name" name="displayName" />
      </Stored>
    </Action>
  );
}
