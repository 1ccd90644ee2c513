import { shownIdOf } from '../../domain/content-matching';
import { FIELD_NOUNS, findUncorrectable, listDifferingFields } from '../../domain/trade-differences';
import { priceText, quantityText } from './figures';
import type { Schemas } from '../api/schemas';
import { minuteText } from './times';
import { countText, deedText, differenceText, plainWords } from './words';

/** Differences between statements and the books, in words, and what can be decided about them. */

export type Difference = Schemas['Difference'];
export type DifferenceGroup = Schemas['DifferenceGroup'];
type Proposal = NonNullable<Difference['proposal']>;
export type DecisionName = Proposal['decision'];
/** Names who has done something. */
type NameOf = (by: string) => string;

export function isOpen({ decision, settledAt }: Difference): boolean {
  return decision === null && settledAt === null;
}

/** True if two operators have adopted it, but the books don't show it yet. */
export function isLate({ decision, settledAt }: Difference): boolean {
  return decision?.decision === 'adopt' && settledAt === null;
}

/** Some statements don't say to which order a trade belongs. */
export function lacksOrder({ executionId, accountId, clientOrderId }: Difference): boolean {
  return executionId !== null && (accountId === null || clientOrderId === null);
}

export function canAdopt(difference: Difference): boolean {
  const { kind, money, proposal } = difference;
  if (findUncorrectable(difference) !== undefined) return false;
  return proposal?.superseded !== true && kind !== 'MISSING_THERE' && money?.kind !== 'BALANCE';
}

/** Every operator can propose an adoption, but its approval needs the right to move money. */
export function mayAdopt(proposal: Subject['proposal'], mayMoveMoney: boolean): boolean {
  return mayMoveMoney || proposal?.decision !== 'adopt';
}

const AMOUNTS = {
  FEE: 'A fee',
  FINANCING: 'Financing',
  DIVIDEND: 'A dividend',
  TAX: 'A tax',
  CONVERSION: 'A conversion',
  OTHER: 'A cash movement',
  BALANCE: 'A closing balance',
};

export function breakText(kind: string, moneyKind: DifferenceGroup['moneyKind']): string {
  return moneyKind == null
    ? differenceText(kind)
    : differenceText(kind).replace('A trade', AMOUNTS[moneyKind]);
}

/** The kind of a break, with the fields in which its trade differs. */
export function kindText(difference: Difference): string {
  const { kind, money } = difference;
  const nouns = money == null ? listDifferingFields(difference).map((field) => FIELD_NOUNS[field]) : [];
  return breakText(kind, money?.kind) + (nouns.length === 0 ? '' : `: ${nouns.join(', ')}`);
}

/** The source, and the id of the trade or movement. */
export function referenceText({ source, executionId, money }: Difference): string {
  return `${source} ${shownIdOf(executionId ?? money?.executionId ?? money?.movementId ?? '')}`;
}

export function accountText({ kind, accountId }: Difference): string {
  return accountId ?? (kind === 'POSITION' ? 'all clients' : '');
}

function tradeText(trade: Difference['ours']): string {
  if (trade === null) return 'nothing';
  const { side = '', quantity, price, busted, source } = trade;
  return [
    side,
    quantityText(quantity),
    price === undefined ? '' : `at ${priceText(price)}`,
    busted === true ? '(cancelled)' : '',
    source === undefined ? '' : `from ${source}`,
  ]
    .filter((part) => part !== '')
    .join(' ');
}

/** One side of a break. Its account, order and symbol are only named if they differ. */
export function versionText(difference: Difference, side: 'theirs' | 'ours'): string {
  const trade = difference[side];
  const named = listDifferingFields(difference)
    .filter((field) => ['accountId', 'clientOrderId', 'symbol'].includes(field))
    .map((field) => `${FIELD_NOUNS[field]} ${trade?.[field]}`);
  return [tradeText(trade), ...named].join(', ');
}

/** Everything that a decision about a break concerns, as names and texts. */
export function factsOf(difference: Difference, nameOf: NameOf): (readonly [string, string])[] {
  const { id, symbol, theirs, ours, proposal } = difference;
  const facts = {
    [`Break ${id}`]: kindText(difference),
    Account: accountText(difference),
    [difference.money == null ? 'Symbol' : 'Currency']: symbol,
    From: [referenceText(difference).trim(), minuteText(theirs?.executedAt ?? ours?.executedAt ?? '')]
      .filter((part) => part !== '')
      .join(', '),
    Statement: versionText(difference, 'theirs'),
    Tekil: versionText(difference, 'ours'),
    Order: orderText(difference),
    Proposal: proposal === null ? '' : `${proposal.decision}${termsText(proposal)}`,
    By: proposal === null ? '' : deedText(nameOf(proposal.by), proposal.at, proposal.reason),
  };
  return Object.entries(facts).filter(([, text]) => text !== '');
}

/** An operator can name the order of a missing trade. */
function orderText({ kind, clientOrderId, theirs }: Difference): string {
  if (kind !== 'MISSING_HERE' || clientOrderId === null || clientOrderId === theirs?.clientOrderId)
    return clientOrderId ?? '';
  return `${clientOrderId}, although the statement names ${theirs?.clientOrderId ?? 'none'}`;
}

export function decisionText(difference: Difference, nameOf: NameOf): string {
  const { proposal, decision, settledAt } = difference;
  if (decision !== null) {
    const people = `${nameOf(decision.by)} and ${nameOf(decision.consentBy ?? '')}`;
    const text = deedText(people, decision.consentAt ?? decision.at, decision.reason);
    return `${decision.decision}ed by ${text}${isLate(difference) ? ' (not booked yet)' : ''}`;
  }
  if (settledAt !== null) return `gone since ${minuteText(settledAt)}`;
  if (proposal === null) return 'open';
  if (proposal.superseded === true)
    return `${nameOf(proposal.by)} has withdrawn or replaced its statement: ${proposal.reason}`;
  return `${nameOf(proposal.by)} proposes to ${proposal.decision} it${termsText(proposal)}: ${proposal.reason}`;
}

/** How the difference of a position is to be booked. */
function termsText({ kind, price }: Partial<Proposal>): string {
  if (kind === undefined) return '';
  return ` (${plainWords(kind).toLowerCase()} at ${price === undefined ? 'the average price' : priceText(price)})`;
}

const UNADOPTABLE: Partial<Record<DifferenceGroup['kind'], string>> = {
  POSITION: 'that of the omnibus account',
  DIFFERENT: 'only its account, order, symbol or side',
};

/** Why the differences of a group exist, as far as Tekil knows. */
export function causeText({ kind, bookedAs, isAdoptable, moneyKind, proposal }: DifferenceGroup): string {
  const text = breakText(kind, moneyKind);
  if (proposal?.superseded === true) return `${text}: its statement was withdrawn or replaced`;
  if (moneyKind != null) return text;
  if (!isAdoptable && kind in UNADOPTABLE) return `${text}: ${UNADOPTABLE[kind]}`;
  if (bookedAs !== null) return `${text}: it is booked under ${bookedAs}`;
  return isAdoptable || kind === 'MISSING_THERE' ? text : `${text}: the statement names no order for it`;
}

/** One difference, or several with the same proposal. */
interface Subject {
  readonly count: number;
  readonly proposal: (Pick<Proposal, 'decision' | 'by'> & Partial<Proposal>) | null;
  /** The order on which an adopted trade is booked, if that isn't the statement's. */
  readonly order?: string | undefined;
  /** True if the operator has just typed that order, instead of the proposal's. */
  readonly isOtherOrder?: boolean;
}

function changeText(decision: DecisionName, { count, order }: Subject): string {
  if (decision === 'accept')
    return `closes ${count === 1 ? 'the break' : countText(count, 'break')} without a change`;
  if (count > 1) return 'changes the books as each break below says';
  return order === undefined
    ? 'changes the books to what the statement shows'
    : `books the trade on the order ${order}`;
}

/** Says whether a click decides, or only proposes: it takes two people. */
export function decisionEffect(
  decision: DecisionName,
  subject: Subject,
  own: string,
  nameOf: NameOf,
): string {
  const { count, proposal, isOtherOrder } = subject;
  const it = count === 1 ? 'it' : 'them';
  const effect = changeText(decision, subject);
  if (proposal === null)
    return `You propose this. It ${effect} as soon as a second operator agrees (four-eyes approval).`;
  const isOwn = proposal.by === own;
  const name = nameOf(proposal.by);
  if (proposal.decision !== decision) {
    return `${isOwn ? 'You have' : `${name} has`} proposed to ${proposal.decision} ${it}. You replace that with a new proposal.`;
  }
  if (isOtherOrder === true)
    return `This is a new proposal, which replaces ${isOwn ? 'yours' : `that of ${name}`}. It ${effect} as soon as a second operator agrees.`;
  if (isOwn) return 'You have proposed this already. A second operator has to agree.';
  const reason = proposal.reason === undefined ? '' : ` (“${proposal.reason}”)`;
  return `You confirm what ${name} has proposed${reason}: this ${effect}${termsText(proposal)}, now.`;
}

/** Asks whether a statement was given the right source. With a wrong one, all its trades would be missing in Tekil. */
export function sourceDoubt(
  source: string,
  known: readonly string[],
  { firstTrades, bookedAs }: Pick<Schemas['StatementPreview'], 'firstTrades' | 'bookedAs'>,
): string | undefined {
  const isKnown = known.includes(source);
  if (bookedAs.includes(source) || (isKnown && firstTrades.every(({ executionId }) => executionId === '')))
    return undefined;
  const fault = isKnown
    ? `None of these trades is booked under “${source}”.`
    : `No fill has come from “${source}”, so every trade would be missing here.`;
  if (bookedAs.length > 0) return `${fault} They are booked under ${bookedAs.join(' and ')}.`;
  if (isKnown) return `${fault} Is it the right source?`;
  return `${fault} ${known.length === 0 ? 'No source has reported any yet.' : `Known are ${known.join(', ')}.`}`;
}
