import { Big } from 'big.js';
import { ORDER_LIMITS } from '../../domain/trading-rules';
import { amountOf, isAmount, quantityText } from '../format/figures';
import type { Schemas } from '../api/schemas';
import { fieldName, tradingStateText } from '../format/words';

type Rule = Schemas['TradingRule'];

/** A rule that restricts nothing is over, so it isn't worth a line. */
export function restricts(rule: Rule): boolean {
  return rule.state !== 'ACTIVE' || rule.note !== undefined || limitsText(rule) !== '';
}

/** The limits and venues that are set: `max order quantity 10,000, max open orders 5`. */
export function limitsText(rule: Partial<Rule>): string {
  const venues = rule.venues === undefined ? [] : [`venue ${rule.venues.join(' then ')}`];
  const limits = ORDER_LIMITS.flatMap((limit) => {
    const amount = rule[limit];
    if (amount == null) return [];
    // The name of a share ends with its unit.
    const [name = '', unit = ''] = fieldName(limit).toLowerCase().split(', ');
    const currency = limit === 'maxOrderValue' ? (rule.valueCurrency ?? 'in the quote currency') : '';
    return `${name} ${quantityText(String(amount))} ${unit}${currency}`.trimEnd();
  });
  return [
    ...limits,
    ...(rule.funds === undefined ? [] : ['cash check']),
    ...(rule.reservePercent === undefined ? [] : [`reserve ${rule.reservePercent} %`]),
    ...(rule.stopWithdrawals === undefined ? [] : ['withdrawals stopped always']),
    ...marginTexts(rule),
    ...venues,
    ...(rule.ownTerms ?? []).map((name) => `own ${fieldName(name).toLowerCase()}`),
  ].join(', ');
}

function marginTexts({
  margin,
  closeOut,
  marginPrice,
  marginRate,
  marginCheck,
  minMarginRate,
}: Partial<Rule>): string[] {
  return [
    ...(margin === undefined ? [] : [`margin in ${margin}`]),
    ...(closeOut === true ? ['close-out'] : []),
    ...(marginPrice === undefined ? [] : ['margin at the higher price']),
    ...(marginRate === undefined ? [] : [`margin rate ${rateText(marginRate)}`]),
    ...(minMarginRate === undefined ? [] : [`margin rate at least ${rateText(minMarginRate)}`]),
    ...(marginCheck === undefined ? [] : ['strict margin check']),
  ];
}

/** A fraction as a percentage, which the API takes as well: `4 %`. */
export function rateText(rate: string): string {
  return `${new Big(rate).times(100).toFixed()} %`;
}

/** What a rule is about, e.g. `acme EURUSD`. */
export function scopeName({ accountId, symbol }: Rule): string {
  return [accountId, symbol].filter((name) => name !== null).join(' ');
}

/** Why a rule is as it is. The reason of a halt stays, whoever has changed a limit since. */
export function reasonText({ state, stateReason, reason, exceptions }: Rule): string {
  const reasons = new Set([...(state === 'ACTIVE' ? [] : [stateReason ?? reason]), reason]);
  const names = exceptions.map((name) => fieldName(name).toLowerCase()).join(', ');
  return [...reasons].join('; ') + (names === '' ? '' : ` (exception: ${names})`);
}

/** A rule in one line, for somebody who is about to change it. */
export function ruleText(rule: Rule): string {
  const limits = limitsText(rule);
  const note = rule.note === undefined ? '' : `; internal note: “${rule.note}”`;
  return `${tradingStateText(rule.state)}${limits === '' ? '' : `, ${limits}`} (“${reasonText(rule)}”${note})`;
}

/** Reads a limit as people type it; `none` removes it. The API refuses any other text, and says why. */
export function limitOf(name: string, text: string): string | number | null {
  if (text.toLowerCase() === 'none') return null;
  const amount = amountOf(text);
  return name === 'maxOpenOrders' && isAmount(amount) ? Number(amount) : amount;
}

/** Reads a list of venues as people type it; `none` removes it. */
export function venuesOf(text: string): string[] | null {
  return text.toLowerCase() === 'none' ? null : text.split(/[\s,]+/);
}

/** A state that counts instead of the general one goes on when everything is halted. */
export function isExempt({ state, exceptions }: Rule): boolean {
  return state !== 'HALTED' && exceptions.includes('state');
}

/** Looks up the most specific of the API's states for an account, or for one of its symbols. */
export function appliedTo(
  { applied = [] }: Pick<Schemas['TradingRules'], 'applied'> = {},
  accountId: string | null = null,
  symbol: string | null = null,
): Pick<Schemas['AppliedState'], 'state' | 'lacksTerms'> {
  const found = applied.findLast(
    (each) => [null, accountId].includes(each.accountId) && [null, symbol].includes(each.symbol),
  );
  return found ?? { state: 'ACTIVE', lacksTerms: false };
}
