import { namesOf } from '../names-of';
import { UNCHECKED } from '../plans';
import { noteIf, unsafeIf, type Finding } from './finding';

/** A plan or an account that has margin without a close-out. */
export interface WithoutCloseOut {
  readonly kind: 'plan' | 'account';
  readonly name: string;
  /** False if it only has the default of an earlier release. */
  readonly isChosen: boolean;
}

export interface InstrumentFacts {
  readonly symbol: string;
  readonly hasRate: boolean;
  readonly hasHours: boolean;
  readonly takesStops: boolean;
}

/** What operators have set up for trading. */
export interface TermFacts {
  readonly defaultPlan: string | null;
  readonly withoutTerms: readonly string[];
  /** The number of accounts on the plan `unchecked`. */
  readonly unchecked: number;
  /** True if an account or the default plan has margin. */
  readonly usesMargin: boolean;
  /** The same for the cash check. */
  readonly usesCash: boolean;
  readonly withoutCloseOut: readonly WithoutCloseOut[];
  /** Samples are left out. */
  readonly instruments: readonly InstrumentFacts[];
  /** Symbols that a margin account holds, and that have no margin rate. */
  readonly heldWithoutRate: readonly string[];
  /** True if an operator has limited the size of orders or positions for all accounts. */
  readonly hasOwnLimits: boolean;
  /** The state of the rule for everything. */
  readonly state: string;
}

const IMPORT = '"tekil instruments import FILE"';
const SET_LIMIT = '"tekil trading set --max-order-value AMOUNT --reason TEXT"';
const ALWAYS_OPEN = 'Mon 00:00-Mon 00:00';

export function judgeTerms(facts: TermFacts): Finding[] {
  return [
    ...judgeAccounts(facts),
    ...judgeCloseOuts(facts),
    ...judgeInstruments(facts),
    ...judgeLimits(facts),
  ];
}

function judgeAccounts({ defaultPlan, withoutTerms, unchecked }: TermFacts): Finding[] {
  const name = 'accounts';
  const onUnchecked = [
    ...(defaultPlan === UNCHECKED ? ['new accounts'] : []),
    ...(unchecked > 0 ? [`${unchecked} of the existing accounts`] : []),
  ];
  return [
    ...unsafeIf(
      defaultPlan === null,
      name,
      `there is no default plan, so a new account can't trade; run "tekil plan set PLAN --margin USD --reason TEXT" or the same with "--funds cash", and then "tekil plan default PLAN --reason TEXT"`,
    ),
    ...unsafeIf(
      withoutTerms.length > 0,
      name,
      `without terms, these can only reduce their positions: ${namesOf(withoutTerms)}; run "tekil plan default ${defaultPlan ?? 'PLAN'} --existing PLAN --reason TEXT"`,
    ),
    ...noteIf(
      onUnchecked.length > 0,
      name,
      `the plan ${UNCHECKED} gives unlimited credit to ${onUnchecked.join(' and ')}`,
    ),
  ];
}

const CLOSE_OUT_COMMANDS = { plan: 'plan set PLAN', account: 'trading set --account ACCOUNT' } as const;

function judgeCloseOuts({ withoutCloseOut }: TermFacts): Finding[] {
  return (['plan', 'account'] as const).flatMap((kind) => {
    const select = (isChosen: boolean): string[] =>
      withoutCloseOut
        .filter((each) => each.kind === kind && each.isChosen === isChosen)
        .map(({ name }) => name);
    const [chosen, undecided] = [select(true), select(false)];
    return [
      ...unsafeIf(
        undecided.length > 0,
        'close-out',
        `it is off for these ${kind}s, and nobody has chosen that: ${namesOf(undecided)}; run "tekil ${CLOSE_OUT_COMMANDS[kind]} --close-out on --reason TEXT", or the same with "off"`,
      ),
      ...noteIf(chosen.length > 0, 'close-out', `it is turned off for these ${kind}s: ${namesOf(chosen)}`),
    ];
  });
}

/** Without `stopOrders`, a stop loss is refused together with its entry, so no position is left without its stop. */
function judgeInstruments({ instruments, usesMargin, usesCash, heldWithoutRate }: TermFacts): Finding[] {
  const name = 'instruments';
  const symbolsOf = (fits: (instrument: InstrumentFacts) => boolean): string[] =>
    instruments.filter(fits).map(({ symbol }) => symbol);
  const withoutHours = symbolsOf(({ hasRate, hasHours }) => hasRate && !hasHours);
  const withoutStops = symbolsOf(({ takesStops }) => !takesStops);
  return [
    ...unsafeIf(
      instruments.length === 0 && (usesMargin || usesCash),
      name,
      `there are none, but margin and the cash check need them; run ${IMPORT}`,
    ),
    ...unsafeIf(
      usesMargin && instruments.length > 0 && !instruments.some(({ hasRate }) => hasRate),
      name,
      `none has a marginRate, so a margin account can't trade; add that column, and run ${IMPORT}`,
    ),
    ...unsafeIf(
      heldWithoutRate.length > 0,
      name,
      `margin accounts that hold ${namesOf(heldWithoutRate)} get no margin call; give each a marginRate, and run ${IMPORT}`,
    ),
    ...unsafeIf(
      usesMargin && withoutHours.length > 0,
      name,
      `the price of ${namesOf(withoutHours)} lapses whenever its market closes; add tradingHours ("${ALWAYS_OPEN}" if it never does), and run ${IMPORT}`,
    ),
    ...noteIf(
      withoutStops.length > 0,
      name,
      `stop orders and stop losses are refused for ${namesOf(withoutStops)}; the column stopOrders allows them`,
    ),
  ];
}

/** Each instrument has a maxQuantity, which an operator has chosen. */
function judgeLimits({ instruments, hasOwnLimits, state }: TermFacts): Finding[] {
  const name = 'limits';
  return [
    ...unsafeIf(
      !hasOwnLimits && instruments.length === 0,
      name,
      `nobody has limited the size of an order; run ${IMPORT} or ${SET_LIMIT}`,
    ),
    ...noteIf(
      !hasOwnLimits && instruments.length > 0,
      name,
      `the size of an order is limited by its instrument's maxQuantity; ${SET_LIMIT} adds a limit for all accounts`,
    ),
    ...noteIf(state !== 'ACTIVE', name, `all trading is ${state}`),
  ];
}
