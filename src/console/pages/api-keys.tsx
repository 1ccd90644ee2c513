import { Dialog } from '@base-ui/react/dialog';
import { useState, type ReactElement } from 'react';
import { useLocation } from 'wouter';
import { similarNames } from '../../domain/similar-names';
import { Action, amountIn, textIn } from '../action';
import { api, dataOf, useLive, useMayMoveMoney, useSession } from '../api';
import { useAccounts } from '../books';
import { Amount, Options, Text } from '../fields';
import { Age, Card, Clock, Data } from '../parts';
import { DataTable } from '../table';

/** The keys of everybody, or of one account. */
export function ApiKeys({ accountId: only }: { readonly accountId?: string }): ReactElement {
  const keys = useLive(['keys'], () => api.GET('/v1/operator/api-keys'));
  return (
    <Card title="API keys" more={only === undefined ? null : <NewKey accountId={only} />}>
      <Data of={keys}>
        {(data) => (
          <DataTable
            name="API keys"
            noun="key"
            sortKey="sort-keys"
            rows={data.keys.filter(({ accountId }) => accountId === (only ?? accountId))}
            keyOf={({ keyId }) => keyId}
            empty="There is no key."
            columns={[
              { name: 'Id', text: ({ keyId }) => keyId },
              { name: 'Account', text: ({ accountId }) => accountId },
              {
                name: 'Scope',
                text: ({ scope, mayMoveMoney }) => (mayMoveMoney ? `${scope}, funds` : scope),
              },
              { name: 'Allowed addresses', text: ({ addresses }) => addresses?.join(', ') ?? 'everywhere' },
              {
                name: 'Created',
                text: ({ createdAt }) => createdAt,
                cell: ({ createdAt }) => <Age at={createdAt} />,
              },
              { name: 'Expires', text: ({ expiresAt }) => expiresAt?.slice(0, 10) ?? 'never' },
              {
                name: 'Revoked',
                text: ({ revokedAt }) => revokedAt ?? '',
                acts: ({ revokedAt }) => revokedAt === null,
                cell: ({ keyId, revokedAt }) =>
                  revokedAt === null ? <Revoke keyId={keyId} /> : <Clock at={revokedAt} />,
              },
            ]}
          />
        )}
      </Data>
    </Card>
  );
}

function Revoke({ keyId }: { readonly keyId: string }): ReactElement {
  const isOwn = useSession()?.keyId === keyId;
  return (
    <Action
      name="Revoke"
      isDangerous
      effect={`The key ${keyId} stops working within two seconds, for good.`}
      question={() =>
        isOwn ? 'This is the key that you are signed in with. You will be signed out.' : undefined
      }
      run={(reason) =>
        api.POST('/v1/operator/api-keys/{keyId}/revoke', { params: { path: { keyId } }, body: { reason } })
      }
    />
  );
}

const CLIENT_SCOPES = { trade: 'read, trade and cancel', cancel: 'read and cancel', read: 'only read' };

function scopeIn(form: FormData): keyof typeof CLIENT_SCOPES {
  return (textIn(form, 'scope') || 'trade') as keyof typeof CLIENT_SCOPES;
}

interface CreatedKey {
  readonly accountId: string;
  readonly key: string;
}

/** Creates a client's key. An account exists as soon as it has one. */
export function NewKey({ accountId: given }: { readonly accountId?: string }): ReactElement {
  const [, navigate] = useLocation();
  const [created, setCreated] = useState<CreatedKey>();
  const accounts = useAccounts().map(({ accountId }) => accountId);
  const create = async (reason: string, form: FormData): Promise<{ data: CreatedKey }> => {
    const accountId = given ?? textIn(form, 'accountId');
    const days = amountIn(form, 'days');
    const body = { accountId, scope: scopeIn(form), ...(days === '' ? {} : { days: Number(days) }), reason };
    const { key } = await dataOf(api.POST('/v1/operator/api-keys', { body }));
    return { data: { accountId, key } };
  };
  return (
    <>
      <Action
        name={given === undefined ? 'New client' : 'New key'}
        isOffered={useMayMoveMoney()}
        effect={(form) =>
          `Creates an API key that may ${CLIENT_SCOPES[scopeIn(form)]} in this account. Set the limits before you hand it over.`
        }
        question={(form) =>
          given === undefined ? nameQuestion(textIn(form, 'accountId'), accounts) : undefined
        }
        run={create}
        onDone={setCreated}
      >
        <div className="filters">
          {given === undefined ? <Text label="Account" name="accountId" required /> : null}
          <Options label="Scope" name="scope" none="trade" options={['cancel', 'read']} />
          <Amount label="Expires after, days" name="days" hint="never" />
        </div>
      </Action>
      {created === undefined ? null : (
        <Secret
          created={created}
          onClose={() => {
            setCreated(undefined);
            navigate(`/accounts/${created.accountId}`);
          }}
        />
      )}
    </>
  );
}

function nameQuestion(name: string, accounts: readonly string[]): string | undefined {
  if (accounts.includes(name)) return `The account ${name} exists already. Give this key access to it?`;
  const [similar] = similarNames(name, accounts);
  return similar === undefined ? undefined : `There is an account ${similar}. Is ${name} another client?`;
}

/** Only its button closes it, because the key can't be shown again. */
function Secret({
  created: { accountId, key },
  onClose,
}: {
  readonly created: CreatedKey;
  readonly onClose: () => void;
}): ReactElement {
  const [copied, setCopied] = useState('');
  const copy = async (): Promise<void> => {
    try {
      await navigator.clipboard.writeText(key);
      setCopied('Copied');
    } catch {
      // Pages without HTTPS have no clipboard.
      setCopied('The browser refuses; select the key and copy it.');
    }
  };
  return (
    <Dialog.Root open>
      <Dialog.Portal>
        <Dialog.Backdrop className="backdrop" />
        <Dialog.Popup className="dialog">
          <Dialog.Title>API key of {accountId}</Dialog.Title>
          <Dialog.Description>
            Store it now. Tekil keeps only its hash and cannot show it again.
          </Dialog.Description>
          <pre className="secret">{key}</pre>
          <footer>
            <output className="quiet">{copied}</output>
            <button type="button" className="button" onClick={() => void copy()}>
              Copy
            </button>
            <button type="button" className="button main" onClick={onClose}>
              I have stored it
            </button>
          </footer>
        </Dialog.Popup>
      </Dialog.Portal>
    </Dialog.Root>
  );
}
