import type { ReactElement } from 'react';
import { Link } from 'wouter';
import { api, dataOf, useRead } from '../api/api';
import { SLOWLY, type Client } from '../api/client';
import type { Column } from './rows';
import type { Schemas } from '../api/schemas';

/** The API takes no more. */
const MAX_IDS = 100;
const GATHER_MS = 100;

interface Batch {
  readonly ids: Set<string>;
  readonly answer: Promise<Schemas['AccountList']>;
}

let gathering: Batch | undefined;

function startBatch(): Batch {
  const ids = new Set<string>();
  const answer = new Promise((resolve) => setTimeout(resolve, GATHER_MS)).then(() => {
    if (gathering?.ids === ids) gathering = undefined;
    return dataOf(api.GET('/v1/operator/accounts', { params: { query: { accountId: [...ids].join() } } }));
  });
  return { ids, answer };
}

/** The rows that come into view together share one request. */
async function readName(accountId: string): Promise<string | null> {
  if (gathering === undefined || gathering.ids.size === MAX_IDS) gathering = startBatch();
  gathering.ids.add(accountId);
  const { accounts } = await gathering.answer;
  return accounts.find((each) => each.accountId === accountId)?.displayName ?? null;
}

/** The id is true without the name, so no table waits for that. */
function NamedAccount({ accountId, href }: Client & { readonly href: string | undefined }): ReactElement {
  const { data: name } = useRead({
    queryKey: ['account name', accountId],
    queryFn: () => readName(accountId),
    staleTime: SLOWLY.refetchInterval,
    ...SLOWLY,
  });
  return (
    <div className="account">
      {href === undefined ? accountId : <Link href={href}>{accountId}</Link>}
      {name == null ? null : <bdi title={name}>{name}</bdi>}
    </div>
  );
}

/** An account's id above its name. Files and sorting use the id. */
export function accountColumn<R extends Client>(pathOf?: (row: R) => string): Column<R> {
  return {
    name: 'Account',
    text: ({ accountId }) => accountId,
    cell: (row) => <NamedAccount accountId={row.accountId} href={pathOf?.(row)} />,
  };
}
