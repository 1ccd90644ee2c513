import type { Ledger } from '../venue/ledger';
import { checkCloses } from './closes';
import type { Evidence, Message, Row } from './evidence';
import { checkExits, type Exits } from './exits';
import { checkGroups } from './groups';
import { idAtVenue, VENUE_RULES, waitsForPerson, type Case } from './judge';
import { checkMargin } from './margin';
import { checkMoney, type Payment } from './money';
import { fold, inOrder, PROFIT_PLACES, unitsOf, type Adjustment, type Trade } from './positions';
import { checkRoutes } from './routes';
import { checkRuns } from './runs';
import { EMPTY_TRACE } from './trace';
import type { MarginRun } from './valuation';

/** What the clients saw. */
export interface ClientAnswer {
  readonly method: string;
  readonly path: string;
  /** `account/clientOrderId` */
  readonly order: string;
  /** The request had another content than the first one with this key. */
  readonly isDifferent: boolean;
  /** The request, if it closes a position. */
  readonly close?: { readonly closeId: string; readonly quantity?: string };
  /** The request, if it has exits. */
  readonly exits?: Exits;
  readonly sentMs?: number;
  readonly status?: number;
  readonly body?: string;
  /** When the answer arrived. */
  readonly atMs?: number;
}

export interface Observations {
  readonly ledger: Ledger;
  readonly answers: readonly ClientAnswer[];
  /** Absent in a run whose trades move no money. */
  readonly payments?: readonly Payment[];
  /** Absent in a run without margin accounts. */
  readonly margin?: MarginRun;
  /** The orders that a mass cancel has to end. */
  readonly massCancelled?: ReadonlySet<string>;
  /** Processes that ended by themselves. */
  readonly deaths: readonly string[];
  /** When the quote feed was silent for so long that the gate had to be closed. */
  readonly closedGate: readonly { readonly fromMs: number; readonly toMs: number }[];
  /** Every error in the documentation, e.g. `409 EXPIRED`. */
  readonly documentedErrors: ReadonlySet<string>;
}

export interface Violation {
  readonly rule: string;
  readonly detail: string;
  /** `account/clientOrderId`, if it is about an order. */
  readonly order?: string;
}

/** Calls back for each broken rule about one order. */
type Report = (rule: string, detail: string) => void;

const ENDINGS = ['CANCELLED', 'REJECTED', 'EXPIRED'];

/** Returns everything that contradicts Tekil's promises. At rest there must be nothing. */
export function check(evidence: Evidence, observations: Observations): Violation[] {
  const trades = effectiveFills(evidence);
  const cases = casesOf(evidence, observations, trades);
  const {
    payments,
    answers,
    margin = { accounts: [], quotes: [], halts: [], trace: EMPTY_TRACE },
  } = observations;
  const waiting = new Set(cases.filter(waitsForPerson).map(({ row }) => row));
  return [
    ...checkVenue(cases, observations.ledger),
    ...checkRoutes(evidence, cases, observations.ledger),
    ...checkGroups(evidence, cases, answers),
    ...checkCloses(cases, answers),
    ...checkExits(cases, answers),
    ...observations.deaths.map((detail) => ({ rule: 'no process ends by itself', detail })),
    ...checkAnswers(evidence, observations.answers),
    ...checkErrors(observations),
    ...checkGate(evidence, observations),
    ...checkExecutions(evidence),
    ...checkSetAside(evidence),
    ...checkAdjustments(evidence, observations.answers),
    ...checkPositions(evidence, trades),
    ...(payments === undefined ? [] : checkMoney(evidence, cases, payments, answers)),
    ...checkMargin(evidence, cases, answers, margin),
    ...checkOrders(evidence, trades, waiting),
    ...checkRuns(evidence),
  ];
}

export function groupBy<T>(items: readonly T[], keyOf: (item: T) => string): Map<string, T[]> {
  const groups = new Map<string, T[]>();
  for (const item of items) {
    const key = keyOf(item);
    const group = groups.get(key);
    if (group === undefined) groups.set(key, [item]);
    else group.push(item);
  }
  return groups;
}

export function casesOf(
  evidence: Evidence,
  { ledger, answers, massCancelled }: Pick<Observations, 'ledger' | 'answers' | 'massCancelled'>,
  trades = effectiveFills(evidence),
): Case[] {
  const ledgers = ledger.venues ?? {};
  const entries = groupBy(ledger.orders, ({ id }) => id);
  const commands = groupBy(evidence.commands, orderOf);
  const booked = groupBy(trades, ({ order = '' }) => order);
  const quarantined = new Set(evidence.quarantined.map(({ order }) => order));
  const cancels = answers.filter(
    ({ path, status }) => path.endsWith('/cancel') && (status === 200 || status === 202),
  );
  const cancelled = new Set([...cancels.map(({ order }) => order), ...(massCancelled ?? [])]);
  return evidence.orders.map((row) => {
    const { order = '', venue = '' } = row;
    return {
      row,
      ledger: ledgers[venue] ?? ledger,
      entries: entries.get(idAtVenue(order)) ?? [],
      command: commands.get(order)?.find(({ command }) => command === 'NEW_ORDER'),
      booked: booked.get(order) ?? [],
      hasQuarantined: quarantined.has(order),
      isCancelWanted: cancelled.has(order),
    };
  });
}

function checkVenue(cases: readonly Case[], ledger: Ledger): Violation[] {
  const known = new Set(cases.flatMap(({ entries }) => entries));
  const strangers = ledger.orders.filter((entry) => !known.has(entry));
  return [
    ...strangers.map(({ id }) => ({ rule: 'no order is invented', detail: id })),
    ...Object.entries(VENUE_RULES).flatMap(([rule, faultOf]) =>
      cases.flatMap((each) => {
        const { order = '' } = each.row;
        const fault = faultOf(each);
        return fault === undefined ? [] : [{ rule, detail: `${idAtVenue(order)}: ${fault}`, order }];
      }),
    ),
  ];
}

const isFinal = ({ status }: ClientAnswer): boolean => status === 201 || status === 409;

/** Every order has one answer, which is stored and which all its requests got. */
function checkAnswers({ keys, orders }: Evidence, answers: readonly ClientAnswer[]): Violation[] {
  const violations: Violation[] = [];
  const stored = new Map(keys.map((key) => [key['order'], key]));
  const statuses = new Map(orders.map((order) => [order['order'], order['status']]));
  const submits = answers.filter(({ path, isDifferent }) => path === '/v1/orders' && !isDifferent);
  for (const [order, own] of groupBy(submits, (answer) => answer.order)) {
    const report: Report = (rule, detail) => violations.push({ rule, detail, order });
    const texts = [...new Set(own.filter(isFinal).map(({ status, body }) => `${status} ${body}`))];
    if (texts.length !== 1) report('every request gets the same answer', texts.join(' | '));
    const key = stored.get(order);
    const kept = `${key?.['status']} ${key?.['answer']}`;
    if (!texts.includes(kept)) report('the stored answer is the one that clients got', kept);
    const status = statuses.get(order);
    const isAccepted = status !== undefined && status !== 'REFUSED';
    if (isAccepted !== (key?.['status'] === '201')) {
      report('an order is accepted exactly if its answer says so', `${kept}, and the order is ${status}`);
    }
  }
  return violations;
}

function checkErrors({ answers, documentedErrors }: Observations): Violation[] {
  const violations: Violation[] = [];
  for (const answer of answers) {
    const { order, status = 0, body = '', isDifferent, method, path } = answer;
    if (isDifferent && isFinal(answer)) {
      violations.push({ rule: 'a key is never used for two orders', detail: body, order });
    }
    if (status < 400) continue;
    const error = `${status} ${String((JSON.parse(body) as { code?: string }).code)}`;
    if (status === 500 || !documentedErrors.has(error)) {
      violations.push({ rule: 'errors are documented', detail: `${method} ${path}: ${error}`, order });
    }
  }
  return violations;
}

/** The exits of a bracket were accepted with their entry. */
function checkGate({ orders }: Evidence, { closedGate }: Observations): Violation[] {
  return orders
    .filter(({ order = '' }) => !/:(sl|tp):\d+$/.test(order))
    .filter(({ status, verdict, decidedAt = '' }) => {
      const decidedMs = Date.parse(decidedAt);
      const wasClosed = closedGate.some(({ fromMs, toMs }) => decidedMs > fromMs && decidedMs < toMs);
      return status !== 'REFUSED' && (verdict !== 'open' || wasClosed);
    })
    .map(({ order = '', verdict, decidedAt }) => ({
      rule: 'no order is accepted while the gate is closed',
      detail: `${verdict} at ${decidedAt}`,
      order,
    }));
}

const identityOf = ({ source, type, executionId }: Message): string => `${source} ${type} ${executionId}`;
const orderOf = ({ accountId, clientOrderId }: Message): string => `${accountId}/${clientOrderId}`;
const contentOf = (message: Message): string => JSON.stringify(Object.entries(message).toSorted());

function isBookedAs(fill: Message, row: Row | undefined): boolean {
  if (row === undefined || row['order'] !== orderOf(fill) || row['side'] !== fill['side']) return false;
  return (['quantity', 'price'] as const).every(
    (name) => unitsOf(row[name] ?? '') === unitsOf(fill[name] ?? ''),
  );
}

const isSetAside = ({ type }: Message): boolean => type === 'SET_ASIDE';

/** A report that the adapter has set aside is in quarantine, and everything in quarantine shows on its order. */
function checkSetAside({ executions, quarantined, orders }: Evidence): Violation[] {
  const rule = 'a report that is set aside reaches a person';
  const stored = new Set(quarantined.map(({ payload }) => payload));
  const concerned = new Set(quarantined.map(({ order }) => order));
  return [
    ...executions
      .filter((message) => isSetAside(message) && !stored.has(JSON.stringify(message)))
      .map((message) => ({ rule, detail: `not in quarantine: ${JSON.stringify(message)}` })),
    ...orders
      .filter(({ order, attention }) => concerned.has(order) && attention === '')
      .map(({ order = '' }) => ({ rule, detail: 'in quarantine, but the order has no attention', order })),
  ];
}

function checkExecutions(evidence: Evidence): Violation[] {
  const violations: Violation[] = [];
  const booked = new Map(evidence.fills.map((fill) => [fill['id'], fill]));
  const applied = new Set(evidence.processed.map(({ id }) => id));
  const setAside = groupBy([...evidence.quarantined, ...evidence.parked], ({ id = '' }) => id);
  const reported = groupBy(
    evidence.executions.filter((message) => !isSetAside(message)),
    identityOf,
  );
  for (const [identity, copies] of reported) {
    const [first] = copies as [Message];
    const row = booked.get(`${first['source']} ${first['executionId']}`);
    const aside = setAside.get(identity)?.length ?? 0;
    const fault = faultOf(copies, { isApplied: applied.has(identity), aside, row });
    if (fault !== undefined) {
      const rule = 'every execution is applied once or set aside';
      violations.push({ rule, detail: `${identity}: ${fault}`, order: orderOf(first) });
    }
  }
  const fills = new Set([...reported.keys()].map((identity) => identity.replace(' FILL ', ' ')));
  const invented = evidence.fills.filter(({ id = '' }) => !fills.has(id));
  return [
    ...violations,
    ...invented.map(({ id = '', order = '' }) => ({ rule: 'no fill is invented', detail: id, order })),
  ];
}

/** Compares the messages with one identity with what was done about them. */
function faultOf(
  copies: readonly Message[],
  done: { readonly isApplied: boolean; readonly aside: number; readonly row: Row | undefined },
): string | undefined {
  const { isApplied, aside, row } = done;
  const contents = new Set(copies.map(contentOf)).size;
  if (aside + (isApplied ? 1 : 0) !== contents) {
    return `${contents} contents, ${aside} set aside, ${isApplied ? 'one' : 'none'} applied`;
  }
  const isFill = copies[0]?.['type'] === 'FILL';
  const isWrong = isFill && isApplied && !copies.some((copy) => isBookedAs(copy, row));
  return isWrong ? `booked as ${JSON.stringify(row)}` : undefined;
}

const BOOKING = /^\/v1\/operator\/adjustments\/(.+)\/book$/;

/** An adjustment that an operator has booked has its steps, and each of them once. One that was only refused has none. */
function checkAdjustments({ adjustments }: Evidence, answers: readonly ClientAnswer[]): Violation[] {
  const steps = groupBy(adjustments, ({ id = '' }) => id);
  const bookings = groupBy(
    answers.filter(({ path }) => BOOKING.test(path)),
    ({ path }) => BOOKING.exec(path)![1]!,
  );
  return [...bookings].flatMap(([id, attempts]) => {
    const own = (steps.get(id) ?? []).map((step) => JSON.stringify({ ...step, sequence: '', at: '' }));
    const isBooked = attempts.some(({ status }) => status === 200);
    if (own.length > 0 === isBooked && new Set(own).size === own.length) return [];
    return [{ rule: 'an adjustment is booked once', detail: `${id}: ${own.join(' | ')}` }];
  });
}

type EffectiveFill = Row & Trade;

/** The fills that count, with their busts and corrections applied. */
function effectiveFills({ fills, executions }: Evidence): EffectiveFill[] {
  const amendments = new Map(
    executions
      .filter(({ type }) => type === 'BUST' || type === 'CORRECT')
      .map((amendment) => [`${amendment['source']} ${amendment['refExecutionId']}`, amendment]),
  );
  return fills.flatMap((fill) => {
    const amendment = amendments.get(fill['id'] ?? '');
    if (amendment?.['type'] === 'BUST') return [];
    const quantity = amendment?.['quantity'] ?? fill['quantity'];
    const price = amendment?.['price'] ?? fill['price'];
    return [{ ...fill, quantity, price } as EffectiveFill];
  });
}

function checkPositions({ positions, adjustments }: Evidence, trades: readonly EffectiveFill[]): Violation[] {
  const own = groupBy(trades, ({ position = '' }) => position);
  const adjusted = groupBy(adjustments as readonly (Row & Adjustment)[], ({ position = '' }) => position);
  const sumUp = (position: string): ReturnType<typeof fold> =>
    fold(inOrder(own.get(position) ?? [], adjusted.get(position) ?? []));
  return positions.flatMap(({ position = '', quantity = '', average = '', profit = '' }) => {
    const expected = sumUp(position);
    const isExact =
      unitsOf(quantity) === expected.quantity &&
      (average === '' ? undefined : unitsOf(average)) === expected.average &&
      unitsOf(profit, PROFIT_PLACES) === expected.profit;
    const stored = `${position}: ${quantity} at ${average}, profit ${profit}`;
    const sum = `${expected.quantity} at ${expected.average}, profit ${expected.profit}`;
    return isExact ? [] : [{ rule: 'positions are exact', detail: `${stored}; the fills add up to ${sum}` }];
  });
}

function sumOf(quantities: readonly (string | undefined)[]): bigint {
  return quantities.reduce((total, quantity = '0') => total + unitsOf(quantity), 0n);
}

function checkOrders(
  evidence: Evidence,
  trades: readonly EffectiveFill[],
  waiting: ReadonlySet<Row>,
): Violation[] {
  const violations: Violation[] = [];
  const events = groupBy(evidence.executions, orderOf);
  const commands = groupBy(evidence.commands, orderOf);
  const fills = groupBy(trades, ({ order = '' }) => order);
  for (const row of evidence.orders) {
    const { order = '', cumulative = '' } = row;
    const report: Report = (rule, detail) => violations.push({ rule, detail, order });
    const total = sumOf((fills.get(order) ?? []).map(({ quantity }) => quantity));
    if (unitsOf(cumulative) !== total) report('an order adds up its fills', `${cumulative}, not ${total}`);
    const sent = (commands.get(order) ?? []).filter(({ command }) => command === 'NEW_ORDER');
    const copies = [...new Set(sent.map(contentOf))];
    if (copies.length > 1) report('an order is sent once', copies.join(' | '));
    if (!waiting.has(row)) checkStatus(row, copies.length > 0, events.get(order) ?? [], report);
  }
  return violations;
}

/** Compares an order's status with what the venue reported. */
function checkStatus(row: Row, isSent: boolean, events: readonly Message[], report: Report): void {
  const { status = '', quantity = '' } = row;
  const { ending, filled } = outcomeOf(events);
  const hasEnded = ending !== undefined;
  const isLive = isSent && !hasEnded;
  const isFilled = filled >= unitsOf(quantity);
  const isTrue: Readonly<Record<string, boolean>> = {
    REFUSED: !isSent,
    NEW: isLive,
    PARTIALLY_FILLED: isLive && !isFilled,
    FILLED: isFilled,
    CANCELLED: !isLive,
    EXPIRED: !isLive,
    REJECTED: hasEnded,
  };
  if (isTrue[status] === true) return;
  const facts = `${isSent ? 'sent' : 'not sent'}, ${ending ?? 'live'} at the venue, filled ${filled}`;
  report('an order has the status that the venue reported, and none is stuck', `${status}, but ${facts}`);
}

/** How the order ended at the venue, if it did, and how much was filled. */
function outcomeOf(events: readonly Message[]): { ending: string | undefined; filled: bigint } {
  const reported = events.filter(({ type }) => type === 'FILL');
  // If the venue reported an id with two contents, the first one counts.
  const fills = new Map(reported.toReversed().map((fill) => [identityOf(fill), fill]));
  // The venue reports an end when it happens, or when it is asked for the order's status.
  const ends = events.map(({ type, orderStatus = type }) => orderStatus);
  // An order that the venue still calls filled after a bust or correction has ended with a part of its quantity.
  const isAmended = ends.includes('BUST') || ends.includes('CORRECT');
  return {
    ending: ends.find((end = '') => ENDINGS.includes(end) || (isAmended && end === 'FILLED')),
    filled: sumOf([...fills.values()].map((fill) => fill['quantity'])),
  };
}
