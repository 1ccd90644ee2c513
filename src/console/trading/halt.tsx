import { useState, type ReactElement } from 'react';
import { Action, filledIn, textIn } from '../actions/action';
import { api, dataOf, messageOf, type Answer } from '../api/api';
import {
  readOwnRules,
  useOverview,
  usePeople,
  usePositions,
  useRisks,
  useStates,
  type RuleScope,
} from '../api/books';
import { cancelAllIn, openText, SpareStops, useCancelCount } from './cancel-all';
import { Contained } from '../frame/contained';
import { causeTasks } from './faults';
import { AccountField, closeOutConsent } from '../actions/fields';
import { Stored } from '../actions/stored';
import { startIn } from '../actions/stored-values';
import { quantityText } from '../format/figures';
import type { Schemas } from '../api/schemas';
import { Age } from '../frame/parts';
import { isExempt, ruleText, scopeName } from './rules';
import { namesText } from '../format/words';
import type { Change, Sender } from '../actions/sender';

type Rule = Schemas['TradingRule'];

/** The values that say who has decided on a rule's state. Only the time shows a second halt for the same reason. */
export const STATE_VALUES = ['state', 'stateReason', 'changedAt'];

/** Changes a rule. The kill switch has no `Stored`, so it expects nothing. */
export function changeRule(form: FormData, change: Schemas['TradingRuleChange']): Change<Rule> {
  const { expected } = startIn(form);
  const start =
    'state' in expected ? { expected: { ...expected, state: expected['state'] ?? 'ACTIVE' } } : {};
  return api.PATCH('/v1/operator/trading-rules', {
    body: { ...change, ...start, ...closeOutConsent(form), ...filledIn(form, ['note']) },
  });
}

/** The rule with exactly this scope. */
export function ruleOf(rules: readonly Rule[], { accountId, symbol }: RuleScope): Rule | undefined {
  return rules.find((rule) => rule.accountId === (accountId ?? null) && rule.symbol === (symbol ?? null));
}

/** Stops all trading, or resumes it. It is on every page, and halting needs no knowledge of the present state. */
export function HaltButton(): ReactElement {
  const general = ruleOf(useStates().data?.rules ?? [], {});
  return (
    <>
      <Halt isOffered={general?.state !== 'HALTED'} />
      {general === undefined ? null : <Resume rule={general} isOffered={general.state === 'HALTED'} />}
    </>
  );
}

interface Offered {
  readonly isOffered: boolean;
}

function Halt({ isOffered }: Offered): ReactElement {
  const exempt = (useStates().data?.rules ?? []).filter(isExempt).map(scopeName);
  const others = exempt.length === 0 ? '' : `, except ${exempt.join(', ')}`;
  const chosen = (form: FormData): string => textIn(form, 'accountId') || 'all accounts';
  const halt = async (reason: string, form: FormData, sender: Sender): Promise<Answer<Rule>> => {
    const accountId = textIn(form, 'accountId');
    const scope = accountId === '' ? {} : { accountId };
    const rule = await dataOf(sender.send(changeRule(form, { ...scope, state: 'HALTED', reason })));
    if (form.get('cancels') !== null) {
      await dataOf(sender.send(cancelAllIn(form, reason))).catch((cause: unknown) => {
        throw new Error(`trading is halted, but the cancel-all is not confirmed: ${messageOf(cause)}`, {
          cause,
        });
      });
    }
    return { data: rule };
  };
  return (
    <Action
      name="Halt trading"
      verb="Halt now"
      isDangerous
      hasPublicReason
      hasNote
      isOffered={isOffered}
      effect={(form) =>
        `Kill switch: new orders of ${chosen(form)} are refused until somebody resumes trading.`
      }
      question={(form) =>
        `This stops ${chosen(form)} at once${textIn(form, 'accountId') === '' ? others : ''}. Halt?`
      }
      run={halt}
    >
      {(form) => (
        <>
          <HaltFields accountId={textIn(form, 'accountId')} />
          <Contained name="The state of the system">
            <Causes />
          </Contained>
        </>
      )}
    </Action>
  );
}

/** Shows what may hold up the halt. The dialog can stop waiting before the server's own answer names it. */
function Causes(): ReactElement[] {
  return causeTasks(useOverview().data?.checks ?? []).map(({ title, about }) => (
    <p key={title + about} className="fault">
      {title}: {about}
    </p>
  ));
}

function HaltFields({ accountId }: { readonly accountId: string }): ReactElement {
  const [cancels, setCancels] = useState(false);
  const count = useCancelCount(accountId);
  return (
    <>
      <AccountField label="Whose trading" hint="all accounts" />
      <Contained name="The effect on margin accounts">
        <CloseOuts {...(accountId === '' ? {} : { accountId })} halts />
      </Contained>
      <label className="check choice">
        <input
          type="checkbox"
          name="cancels"
          onChange={({ target }) => {
            setCancels(target.checked);
          }}
        />
        <span>
          Also cancel the open orders and groups
          {count === undefined ? '' : ` (${openText(count)})`}
        </span>
      </label>
      <SpareStops count={count} cancels={cancels} />
    </>
  );
}

function Resume({ rule, isOffered }: Offered & { readonly rule: Rule }): ReactElement {
  const nameOf = usePeople();
  return (
    <Action
      name="Resume trading"
      verb="Resume now"
      isOffered={isOffered}
      effect="New orders are accepted again, as far as the limits allow."
      run={(reason, form) => changeRule(form, { state: 'ACTIVE', reason })}
    >
      <Stored
        names={STATE_VALUES}
        shown={rule}
        read={async () => (await dataOf(readOwnRules({}))).rules[0]}
      />
      <p className="quiet">
        {ruleText(rule)}, <Age at={rule.changedAt} /> ago by {nameOf(rule.changedBy)}
      </p>
      <CloseOuts halts={false} />
    </Action>
  );
}

/** What a halt, or its end, means for margin accounts. The dialog doesn't wait for it. */
export function CloseOuts({ halts, ...scope }: RuleScope & { readonly halts: boolean }): ReactElement | null {
  const { data, error } = useRisks({ ...scope, only: 'levels' });
  const isKnown = error === null && data !== undefined;
  const risks = isKnown ? data.risks : [];
  const overview = useOverview().data;
  if (overview !== undefined && overview.margin === undefined && risks.length === 0) return null;
  const states = {
    CLOSING: halts ? 'Due for a close-out' : 'Closed out at once',
    MARGIN_CALL: 'In a margin call',
    UNKNOWN: 'Level unknown',
  };
  return (
    <div className="question">
      {halts ? 'Close-outs wait, too, however far prices move.' : 'Close-outs go on.'}
      {risks.length > 0
        ? null
        : isKnown
          ? ' No account is in a margin call.'
          : ' Whom that affects is not known yet.'}
      {risks.map(
        ({ kind, count, first }) =>
          kind in states && (
            <div key={kind}>
              {states[kind as keyof typeof states]}:{' '}
              {namesText(
                first.map(({ accountId, displayName }) => displayName ?? accountId),
                count,
              )}
              .
              {kind === 'CLOSING' &&
                !halts &&
                first.map(({ accountId }) => (
                  <Holdings key={accountId} accountId={accountId} resumed={scope} />
                ))}
            </div>
          ),
      )}
    </div>
  );
}

function Holdings({
  accountId,
  resumed,
}: {
  readonly accountId: string;
  readonly resumed: RuleScope;
}): ReactElement | null {
  const rules = useStates(accountId).data?.rules ?? [];
  const others = rules.filter(
    (rule) => rule !== ruleOf(rules, resumed) && (rule.state === 'HALTED' || isExempt(rule)),
  );
  // The API only knows the present state.
  const staysHalted = (symbol: string): boolean =>
    others.findLast((rule) => [null, symbol].includes(rule.symbol))?.state === 'HALTED';
  const held = usePositions(accountId).data?.filter(({ quantity }) => quantity !== '0') ?? [];
  if (held.length === 0) return null;
  return (
    <p>
      {accountId} holds {namesText(held.map(({ quantity, symbol }) => `${quantityText(quantity)} ${symbol}`))}
      {held.some(({ symbol }) => staysHalted(symbol)) ? ', but another halt still applies.' : '.'}
    </p>
  );
}
