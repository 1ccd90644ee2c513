import type { Ledger } from '../venue/ledger';
import type { Violation } from './check';
import type { Evidence } from './evidence';
import { mayLackTrades, type Case } from './judge';
import { unitsOf } from './positions';

/** The rules of a run with two venues. An order in both ledgers also counts as entered twice. */
export function checkRoutes(evidence: Evidence, cases: readonly Case[], { venues }: Ledger): Violation[] {
  if (venues === undefined) return [];
  const own = new Map(cases.map(({ row }) => [row['order'], row['venue']]));
  const strays = evidence.commands.flatMap(({ accountId, clientOrderId, command, venue = 'main' }) => {
    const order = `${accountId}/${clientOrderId}`;
    const rule = 'all commands of an order go to its venue';
    return own.get(order) === venue ? [] : [{ rule, detail: `${command} went to ${venue}`, order }];
  });
  return [
    ...strays,
    ...Object.entries(venues).flatMap(([venue, ledger]) => checkLedger(evidence, cases, venue, ledger)),
  ];
}

function checkLedger(
  { positions, adjustments }: Evidence,
  cases: readonly Case[],
  venue: string,
  ledger: Ledger,
): Violation[] {
  const violations: Violation[] = [];
  const entered = new Set(ledger.orders);
  const held = new Map<string, bigint>();
  const add = (position: string, units: bigint) => held.set(position, (held.get(position) ?? 0n) + units);
  for (const each of cases) {
    const { order = '', venue: chosen } = each.row;
    for (const { terms, trades } of each.entries.filter((entry) => entered.has(entry))) {
      if (chosen !== venue)
        violations.push({
          rule: 'an order is only at its venue',
          detail: `${venue} has an order of ${chosen}`,
          order,
        });
      const units = (mayLackTrades(each) ? each.booked : trades).reduce(
        (sum, { quantity }) => sum + unitsOf(quantity),
        0n,
      );
      add(`${order.split('/')[0]}/${terms.symbol}`, terms.side === 'buy' ? units : -units);
    }
  }
  if (venue === 'main')
    adjustments.forEach(({ position = '', quantity = '' }) => add(position, unitsOf(quantity)));
  const differences = positions.flatMap(({ position = '', byVenue = '' }) => {
    const stored = (JSON.parse(byVenue) as Record<string, string>)[venue]!;
    const real = held.get(position) ?? 0n;
    const detail = `${position}: ${stored} at ${venue}; its ledger adds up to ${real}`;
    return unitsOf(stored) === real ? [] : [{ rule: 'quantities by venue are those of the ledgers', detail }];
  });
  return [...violations, ...differences];
}
