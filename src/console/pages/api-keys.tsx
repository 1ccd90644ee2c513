import { Dialog } from '@base-ui/react/dialog';
import { useState, type ReactElement } from 'react';
import { useLocation } from 'wouter';
import { accountPath } from '../frame/address';
import { Action, amountIn, textIn } from '../actions/action';
import { api, dataOf, useLive, useMayMoveMoney, useSession, type Answer } from '../api/api';
import { Amount, closeOutConsent, Options } from '../actions/fields';
import { Age, Card, Clock, Data } from '../frame/parts';
import type { Schemas } from '../api/schemas';
import { DataTable } from '../tables/table';
import type { Change, Sender } from '../actions/sender';

type Key = Pick<Schemas['ApiKey'], 'accountId' | 'keyId'>;

function readKeys(accountId: string | undefined): Promise<Answer<Schemas['ApiKeyList']>> {
  const query = accountId === undefined ? ({ only: 'staff' } as const) : { accountId };
  return api.GET('/v1/operator/api-keys', { params: { query } });
}

function revokeKey({ accountId, keyId }: Key, reason: string): Change<unknown> {
  const params = { path: { keyId }, query: { accountId } };
  return api.POST('/v1/operator/api-keys/{keyId}/revoke', { params, body: { reason } });
}

/** The keys of one account, or else those of the staff. */
export function ApiKeys({ accountId: only }: { readonly accountId?: string }): ReactElement {
  const keys = useLive(['keys', only], () => readKeys(only));
  const elsewhere = <span className="quiet">A client’s keys are on its page</span>;
  return (
    <Card title="API keys" more={only === undefined ? elsewhere : <NewKey accountId={only} />}>
      <Data of={keys}>
        {(data) => (
          <DataTable
            name="API keys"
            noun="key"
            sortKey="sort-keys"
            rows={data.keys}
            keyOf={({ keyId }) => keyId}
            empty="There is no key."
            columns={[
              { name: 'Id', text: ({ keyId }) => keyId },
              {
                name: 'Account',
                isOnlyInFiles: only !== undefined,
                text: ({ accountId, person }) =>
                  person === undefined ? accountId : `${accountId} (signs on as ${person.name})`,
              },
              {
                name: 'Scope',
                text: scopeText,
              },
              {
                name: 'Allowed addresses',
                isMinor: true,
                text: ({ addresses }) => addresses?.join(', ') ?? 'everywhere',
              },
              {
                name: 'Created',
                isMinor: true,
                text: ({ createdAt }) => createdAt,
                cell: ({ createdAt }) => <Age at={createdAt} />,
              },
              { name: 'Expires', text: ({ expiresAt }) => expiresAt?.slice(0, 10) ?? 'never' },
              {
                name: 'Revoked',
                text: ({ revokedAt }) => revokedAt ?? '',
                acts: ({ revokedAt }) => revokedAt === null,
                cell: ({ revokedAt, ...key }) =>
                  revokedAt === null ? <Revoke {...key} /> : <Clock at={revokedAt} />,
              },
            ]}
          />
        )}
      </Data>
    </Card>
  );
}

function Revoke({ accountId, keyId }: Key): ReactElement {
  const isOwn = useSession()?.keyId === keyId;
  return (
    <Action
      name="Revoke"
      title="Revoke this key"
      isDangerous
      effect={`The key ${keyId} stops working within two seconds, for good.`}
      question={() =>
        isOwn ? 'This is the key that you are signed in with. You will be signed out.' : undefined
      }
      run={(reason) => revokeKey({ accountId, keyId }, reason)}
    />
  );
}

function scopeText({ scope, mayMoveMoney, backend }: Schemas['ApiKey']): string {
  if (backend !== undefined) return `backend: ${backend.join(', ')}`;
  return mayMoveMoney ? `${scope}, funds` : scope;
}

const CLIENT_SCOPES = { trade: 'read, trade and cancel', cancel: 'read and cancel', read: 'only read' };

function scopeIn(form: FormData): keyof typeof CLIENT_SCOPES {
  return (textIn(form, 'scope') || 'trade') as keyof typeof CLIENT_SCOPES;
}

export interface CreatedKey {
  readonly accountId: string;
  readonly key: string;
}

export const UNSEEN_KEY = 'Nobody has seen the key’s secret, so revoke that key, and create another.';

function NewKey({ accountId }: { readonly accountId: string }): ReactElement {
  const [created, setCreated] = useState<CreatedKey>();
  const create = async (reason: string, form: FormData, sender: Sender): Promise<{ data: CreatedKey }> => {
    const days = amountIn(form, 'days');
    const body = {
      accountId,
      scope: scopeIn(form),
      ...(days === '' ? {} : { days: Number(days) }),
      ...closeOutConsent(form),
      reason,
    };
    const { key } = await dataOf(sender.send(api.POST('/v1/operator/api-keys', { body })));
    return { data: { accountId, key } };
  };
  return (
    <>
      <Action
        name="New key"
        verb="Create the key"
        isOffered={useMayMoveMoney()}
        effect={(form) =>
          `Creates an API key that may ${CLIENT_SCOPES[scopeIn(form)]} in this account. Set the limits before you hand it over.`
        }
        run={create}
        onDone={setCreated}
        ifDoneLate={UNSEEN_KEY}
      >
        <div className="filters">
          <Options label="Scope" name="scope" none="trade" options={['cancel', 'read']} />
          <Amount label="Expires after, days" name="days" hint="never" />
        </div>
      </Action>
      {created === undefined ? null : <Secret key={created.key} created={created} />}
    </>
  );
}

/** Only its button closes it, because the key can't be shown again. */
export function Secret({ created: { accountId, key } }: { readonly created: CreatedKey }): ReactElement {
  const [, navigate] = useLocation();
  const [isOpen, setIsOpen] = useState(true);
  const onClose = (): void => {
    setIsOpen(false);
    navigate(accountPath({ accountId }));
  };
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
    <Dialog.Root open={isOpen}>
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
