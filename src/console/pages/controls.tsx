import type { ReactElement } from 'react';
import { Action, textIn } from '../action';
import { api, useLive, useSession } from '../api';
import { useAccounts, usePeople, useRules, useSymbols, useVenueChoice } from '../books';
import { Options, Text } from '../fields';
import { ruleOf, Seen, useRuleChange } from '../halt';
import { Age, Badge, Card, Clock, Data, Title } from '../parts';
import { limitOf, LIMITS, limitsText, reasonText, restricts, ruleText, venuesOf } from '../rules';
import type { Schemas } from '../schemas';
import { DataTable } from '../table';
import { countText, fieldName, TRADING_STATES, tradingStateText } from '../words';
import { AuditLog } from './audit-log';
import { Venues } from './venues';

type Rule = Schemas['TradingRule'];
type Change = Schemas['TradingRuleChange'];

export function ControlsPage(): ReactElement {
  return (
    <>
      <Title>Controls</Title>
      <Rules />
      <Venues />
      <AuditLog />
      <ApiKeys />
    </>
  );
}

function scopeOf({ accountId, symbol }: Pick<Rule, 'accountId' | 'symbol'>): string {
  return `${accountId ?? 'all accounts'}, ${symbol ?? 'all symbols'}`;
}

function Rules(): ReactElement {
  const rules = useRules();
  const nameOf = usePeople();
  return (
    <Card title="Trading state and limits" more={<ChangeRule />}>
      <p className="quiet">Every rule that matches an order applies to it, so the strictest limit wins.</p>
      <Data of={rules}>
        {(data) => (
          <DataTable
            name="Trading state and limits"
            noun="rule"
            sortKey="sort-rules"
            rows={data.rules.filter(restricts)}
            keyOf={scopeOf}
            versionOf={({ changedAt }) => changedAt}
            empty="Everybody may trade, without limits."
            columns={[
              { name: 'For', text: scopeOf },
              {
                name: 'State',
                text: ({ state }) => tradingStateText(state),
                cell: ({ state }) => (
                  <Badge text={tradingStateText(state)} tone={state === 'ACTIVE' ? 'done' : 'warn'} />
                ),
              },
              { name: 'Limits', text: limitsText },
              { name: 'Reason', text: reasonText },
              { name: 'By', text: ({ changedBy }) => nameOf(changedBy) },
              {
                name: 'Since',
                text: ({ changedAt }) => changedAt,
                cell: ({ changedAt }) => <Age at={changedAt} />,
              },
            ]}
          />
        )}
      </Data>
    </Card>
  );
}

/** What the fields of the dialog change. Those that stay empty change nothing. */
function changeIn(form: FormData, reason: string): Change {
  const typed = <N extends string>(names: readonly N[]) =>
    names.map((name) => [name, textIn(form, name)] as const).filter(([, text]) => text !== '');
  return {
    ...Object.fromEntries(typed(['accountId', 'symbol', 'state'])),
    ...Object.fromEntries(typed(LIMITS).map(([name, text]) => [name, limitOf(name, text)])),
    ...Object.fromEntries(typed(['venues']).map(([name, text]) => [name, venuesOf(text)])),
    ...(form.get('exception') === null ? {} : { exception: true }),
    reason,
  };
}

function ChangeRule(): ReactElement {
  const accounts = useAccounts().map(({ accountId }) => accountId);
  const symbols = useSymbols();
  const hasVenues = useVenueChoice().length > 0;
  const rules = useRules().data?.rules ?? [];
  const changeRule = useRuleChange();
  const effect = (form: FormData): string => {
    const rule = ruleOf(rules, changeIn(form, ''));
    const present = rule === undefined ? 'No rule is set for this yet.' : `Now: ${ruleText(rule)}.`;
    return `${present} The change applies to the next order. Fields that you leave empty stay as they are; "none" removes a limit.`;
  };
  const question = (form: FormData): string | undefined => {
    const isForAll = textIn(form, 'accountId') === '';
    return isForAll ? `This concerns all ${countText(accounts.length, 'account')}. Change it?` : undefined;
  };
  return (
    <Action
      name="Change trading state or limits"
      effect={effect}
      question={question}
      run={(reason, form) => changeRule(form, changeIn(form, reason))}
    >
      <Seen />
      <div className="filters">
        <Options label="Account" name="accountId" none="all" options={accounts} />
        <Options label="Symbol" name="symbol" none="all" options={symbols} />
        <Options
          label="State"
          name="state"
          none="unchanged"
          options={TRADING_STATES}
          nameOf={tradingStateText}
        />
        {LIMITS.map((limit) => (
          <Text key={limit} label={fieldName(limit)} name={limit} hint="unchanged" />
        ))}
        {hasVenues ? <Text label="Venues, in order" name="venues" hint="unchanged" /> : null}
      </div>
      <label className="check">
        <input type="checkbox" name="exception" />
        Exception: overrides more general rules
      </label>
    </Action>
  );
}

function ApiKeys(): ReactElement {
  const keys = useLive(['keys'], () => api.GET('/v1/operator/api-keys'));
  return (
    <Card title="API keys">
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
              { name: 'Account', text: ({ accountId }) => accountId },
              { name: 'Scope', text: ({ scope }) => scope },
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
