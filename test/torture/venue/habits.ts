/** The venue's bad habits. Each shows once in this many opportunities, so even a short run meets most of them. */
const PERIODS = {
  'enters an order slowly': 5,
  'answers only when the order is entered': 2,
  'fails after accepting': 7,
  'loses an order': 29,
  'rejects an order': 19,
  'rejects each ioc order in ZINC': 1,
  'is silent about each ioc order in LEAD': 1,
  'sends no acknowledgement': 11,
  'reports in reverse': 13,
  'misses a cancel': 2,
  'refuses a cancel': 5,
  'repeats a report in other words': 4,
  'puts a zero byte in a text': 17,
  'garbles a price': 23,
  'omits the client order id': 9,
  'garbles a time': 14,
  'busts a trade': 12,
  'corrects a trade': 11,
  'contradicts a trade': 8,
  'skips a fill': 3,
  'counts from 0 again': 1,
  'replaces by a cancel and a new order': 1,
  'answers with the cancelled half of a replaced order': 1,
} as const;

export type Habit = keyof typeof PERIODS;

/** These only delay, repeat or reorder reports. None calls for a person, or makes an adapter ask about other orders. */
const HARMLESS: ReadonlySet<Habit> = new Set([
  'answers only when the order is entered',
  'reports in reverse',
  'misses a cancel',
  'repeats a report in other words',
  'replaces by a cancel and a new order',
  'answers with the cancelled half of a replaced order',
]);

/** The traits that a venue has for a whole run. 16 consecutive seeds cover all combinations. */
export interface Traits {
  readonly forgetsEndedOrders: boolean;
  /** FIX sequence numbers restart with each logon, so missed reports are lost. */
  readonly restartsNumbers: boolean;
  /** A habit that only this venue has. */
  readonly quirk?: Quirk | undefined;
}

/** In combination they could hide a trade from any adapter. */
const QUIRKS = [
  undefined,
  'skips a fill',
  'counts from 0 again',
  'replaces by a cancel and a new order',
] as const;

export type Quirk = NonNullable<(typeof QUIRKS)[number]>;

export type Protocol = 'rest' | 'fix';

export function traitsOf(seed: number, protocol: Protocol): Traits {
  const forgetsEndedOrders = (seed & 1) !== 0;
  if (protocol !== 'fix') return { forgetsEndedOrders, restartsNumbers: false };
  const restartsNumbers = (seed & 2) !== 0;
  const quirk = QUIRKS[(seed >> 2) & 3];
  // If the confirmation of the replacement is lost, nothing shows that the count has begun anew.
  const isHidden = restartsNumbers && quirk === 'counts from 0 again';
  return { forgetsEndedOrders, restartsNumbers, quirk: isHidden ? undefined : quirk };
}

/** Decides when a habit shows, and counts how often it has. */
export class Habits {
  readonly shown: Partial<Record<Habit, number>> = {};
  /** A polite venue shows none. */
  isPolite = false;
  isHarmless = false;
  readonly #random: () => number;
  readonly #turns = new Map<Habit, number>();

  constructor(random: () => number) {
    this.#random = random;
  }

  shows(habit: Habit): boolean {
    if (this.isHarmless && !HARMLESS.has(habit)) return false;
    const turn = this.#turns.get(habit) ?? this.upTo(PERIODS[habit]);
    this.#turns.set(habit, turn + 1);
    if (this.isPolite || turn % PERIODS[habit] !== 0) return false;
    this.shown[habit] = (this.shown[habit] ?? 0) + 1;
    return true;
  }

  /** A whole number from 1 to `most`; always 1 at a polite venue. */
  upTo(most: number): number {
    return this.isPolite ? 1 : 1 + Math.floor(this.#random() * most);
  }
}
