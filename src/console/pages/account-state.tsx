import type { ReactElement } from 'react';
import { Action } from '../actions/action';
import { api, useMayMoveMoney } from '../api/api';
import { PATIENT, useAccount, type Client } from '../api/client';

export const CLOSED_LABEL = { text: 'Closed', tone: 'end' } as const;

export function CloseOrReopen({ accountId }: Client): ReactElement {
  const isClosed = useAccount(accountId)?.closedAt !== undefined;
  const mayMoveMoney = useMayMoveMoney();
  const send = (verb: 'close' | 'reopen') => (reason: string) =>
    api.POST(
      `/v1/operator/accounts/{accountId}/${verb}`,
      { params: { path: { accountId } }, body: { reason } },
      PATIENT,
    );
  return (
    <>
      <Action
        name="Close account"
        isOffered={mayMoveMoney && !isClosed}
        effect={`${accountId} must be empty. It then takes no new position, deposit or key, and its history stays.`}
        run={send('close')}
      />
      <Action
        name="Reopen account"
        isOffered={mayMoveMoney && isClosed}
        effect={`${accountId} can trade and receive money again, also with its old keys.`}
        run={send('reopen')}
      />
    </>
  );
}
