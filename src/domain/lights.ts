/** The lights of the console's header, which `tekil status` prints too. They are all green only if no check of the system has failed. */

export const LIGHT_NAMES = [
  'risk',
  'recovery',
  'trading',
  'venue states',
  'new orders',
  'quotes',
  'venues',
  'executions',
  'system',
] as const;

/** Green, grey, amber and red. */
export const LIGHT_STATES = ['good', 'unknown', 'warn', 'halted'] as const;

export interface Light {
  readonly name: (typeof LIGHT_NAMES)[number];
  readonly state: (typeof LIGHT_STATES)[number];
  readonly text: string;
}

/** The result of a check of the system. */
export interface Observation {
  readonly name: string;
  readonly state: string;
  /** The finding in a few words. A check that couldn't be made has none. */
  readonly headline?: string | undefined;
}

/** What operators have decided. */
export interface TradingStates {
  /** The rules that decide a state, the more general ones first. */
  readonly rules: readonly {
    readonly accountId: string | null;
    readonly symbol: string | null;
    readonly state: string;
  }[];
  /** True if some of those rules are left out. */
  readonly hasMoreRules: boolean;
  readonly venues: readonly { readonly name: string; readonly state: string }[];
}

/** The checks behind each light. The light `system` has all others. */
const CHECKS = {
  risk: ['probe'],
  recovery: ['recovery'],
  'new orders': ['new orders'],
  quotes: ['quote gate'],
  venues: ['routing', 'adapter', 'FIX sessions', 'venues'],
  executions: ['fill-bridge'],
} as const;

/** The lights that are always there, with their text if nothing is known. */
export const UNKNOWN_LIGHTS = {
  trading: { name: 'trading', state: 'unknown', text: 'Trading: unknown' },
  quotes: { name: 'quotes', state: 'unknown', text: 'Quotes: unknown' },
  venues: { name: 'venues', state: 'unknown', text: 'Venues: unknown' },
  executions: { name: 'executions', state: 'unknown', text: 'Executions: unknown' },
} as const satisfies Record<string, Light>;

const MAX_NAMED_CHECKS = 2;

const hasFailed = ({ state }: Observation): boolean => state === 'FAILED';

/** @param states undefined if they couldn't be read */
export function lightsOf(checks: readonly Observation[], states: TradingStates | undefined): Light[] {
  const of = (name: keyof typeof CHECKS): Observation[] =>
    CHECKS[name].flatMap((check) => checks.filter((each) => each.name === check));
  const warning = (name: 'risk' | 'recovery' | 'new orders'): Light[] =>
    of(name).flatMap(({ state, headline }) =>
      state === 'FAILED' && headline !== undefined ? [{ name, state: 'warn', text: headline }] : [],
    );
  const standing = (name: 'quotes' | 'venues' | 'executions'): Light =>
    standingLight(UNKNOWN_LIGHTS[name], of(name));
  const dangers = [...warning('risk'), ...warning('recovery')];
  const shown = [...dangers, ...warning('new orders')].map(({ name }) => name);
  const told: readonly string[] = [...shown, 'quotes', 'venues', 'executions'].flatMap(
    (name) => CHECKS[name as keyof typeof CHECKS] as readonly string[],
  );
  return [
    ...dangers,
    ...tradingLights(states, dangers.length > 0),
    ...warning('new orders'),
    standing('quotes'),
    standing('venues'),
    standing('executions'),
    ...systemLight(checks.filter((check) => hasFailed(check) && !told.includes(check.name))),
  ];
}

/** Shows the first fault that is known. If there is none, the last check names the good state. */
function standingLight(unknown: Light, checks: readonly Observation[]): Light {
  const faults = checks.filter((check) => hasFailed(check) || check.state === 'pending');
  const fault = faults.find(({ headline }) => headline !== undefined)?.headline;
  if (fault !== undefined) return { ...unknown, state: 'warn', text: fault };
  const good = faults.length === 0 ? checks.at(-1)?.headline : undefined;
  return good === undefined ? unknown : { ...unknown, state: 'good', text: good };
}

/** A process that has stopped goes first, because it may be the cause of the others. */
function systemLight(failed: readonly Observation[]): Light[] {
  if (failed.length === 0) return [];
  const names = [...new Set(failed.map(({ name }) => name))];
  const more = names.length > MAX_NAMED_CHECKS ? ' and more' : '';
  const cause = failed.find(({ headline }) => headline !== undefined)?.headline;
  const text = cause ?? `System: check ${names.slice(0, MAX_NAMED_CHECKS).join(', ')}${more}`;
  return [{ name: 'system', state: 'warn', text }];
}

/** No restriction hides another one, and trading isn't called active beside a danger to it. */
function tradingLights(states: TradingStates | undefined, isInDanger: boolean): Light[] {
  if (states === undefined) return [UNKNOWN_LIGHTS.trading];
  const restrictions = [...ruleLight(states), ...venueLight(states)];
  if (restrictions.length > 0 || isInDanger) return restrictions;
  return [{ name: 'trading', state: 'good', text: 'Trading active' }];
}

function ruleLight({ rules, hasMoreRules }: TradingStates): Light[] {
  const light = (text: string, state: Light['state'] = 'warn'): Light[] => [{ name: 'trading', state, text }];
  const restricted = rules.filter(({ state }) => state !== 'ACTIVE');
  const all = restricted.find(({ accountId, symbol }) => accountId === null && symbol === null);
  if (all?.state === 'HALTED') return light('Trading halted', 'halted');
  if (all !== undefined) return light('Only reducing orders');
  if (hasMoreRules) return light('Trading restricted in many places');
  const [first, second] = restricted;
  if (first === undefined) return [];
  if (second !== undefined) return light(`Trading restricted in ${restricted.length} places`);
  const scope = [first.accountId, first.symbol].filter((name) => name !== null).join(' ');
  return light(first.state === 'HALTED' ? `${scope} halted` : `${scope} may only reduce`);
}

function venueLight({ venues }: TradingStates): Light[] {
  const text = venues
    .filter(({ state }) => state !== 'ACTIVE')
    .map(({ name, state }) => `${name} ${state === 'HALTED' ? 'halted' : 'only reduces'}`)
    .join(', ');
  return text === '' ? [] : [{ name: 'venue states', state: 'warn', text: `Venue ${text}` }];
}
