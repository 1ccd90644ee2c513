/** How to run each command of `tekil`. command-settings.workflow checks that none is missing. */
import { RECOVERY_CASES } from '../recovery/action-cases';
import type { ActionCase } from './action-cases';
import { CASES } from './all-cases';
import { COMMANDS, type Fields } from './desk';

export const SERVERS = ['DATABASE_URL', 'TEMPORAL_ADDRESS', 'KAFKA_BROKERS'] as const;
export const [DATABASE, TEMPORAL, KAFKA] = SERVERS;

export type Server = (typeof SERVERS)[number];

export interface Trial {
  readonly way: string;
  /** Default: the database. */
  readonly needs?: readonly Server[];
  readonly given?: ActionCase['given'];
  /** A part of its error, if it gets no further here. */
  readonly endsWith?: string;
}

const trials = (ways: string, trial: Omit<Trial, 'way'> = {}): Trial[] =>
  ways.split(',').map((way) => ({ way: way.trim(), ...trial }));
const ofAccount = (fields: Fields = {}): Pick<Trial, 'given'> => ({
  given: ({ accountId }) => ({ accountId, ...fields }),
});

export const DAY = '2026-03-02';
const STATEMENT = 'accountId,symbol,position\nacme,EURUSD,1';

const OWN_TRIALS = [
  ...trials(`
    accounts list, api-key list, commission list, dedup status, executions list, firm exposure, group list, holidays list,
    installation show, installation unpin, instruments list, instruments names list, margin, migrate, night run, night show,
    order list, plan list, positions adjustments, positions list, positions verify, price list, reconcile list,
    reconcile statements, samples, swaps list, trading list-cancel-all, trading show, venues show`),
  ...trials(
    'balances list, margin history, statement fills, statement positions, statement profits',
    ofAccount(),
  ),
  ...trials('balances entries', ofAccount({ currency: 'USD' })),
  ...trials('statement day', ofAccount({ day: DAY })),
  ...trials('statement month', ofAccount({ month: '2026-03' })),
  ...trials('commission report, firm income', { given: () => ({ from: DAY, to: DAY }) }),
  ...trials('order show', { given: ({ order }) => ({ id: order.request.clientOrderId }) }),
  ...trials('executions show, group show', { given: () => ({ id: 'q999' }), endsWith: 'q999' }),
  ...trials('trading explain', { ...ofAccount({ symbol: 'EURUSD', side: 'buy' }), endsWith: 'quote gate' }),
  ...trials('trading cancel-all', ofAccount({ symbol: 'GOLD' })),
  ...trials('reconcile preview', { given: () => ({ content: STATEMENT }) }),
  ...trials('recover', { given: () => ({ list: true }) }),
  ...trials('recover', {
    given: async (scene) => ({ dismiss: (await RECOVERY_CASES[1]!.given(scene))['number'] }),
  }),
  ...trials('recover', { needs: [DATABASE, TEMPORAL], given: () => ({ apply: 'all' }) }),
  ...trials('order repair', { needs: [DATABASE, TEMPORAL] }),
  ...trials('schedules apply, schedules show', { needs: [TEMPORAL] }),
  ...trials('kafka-acls', { needs: [KAFKA], given: () => ({ venue: 'other' }), endsWith: '--venue' }),
  ...trials('adapter-check', {
    needs: [KAFKA],
    given: () => ({ venue: 'other' }),
    endsWith: '--venue',
  }),
  ...trials('executions try-decoder', {
    needs: [KAFKA],
    given: () => ({ topic: 'fills', decoder: 'missing.mjs' }),
    endsWith: 'missing.mjs',
  }),
  ...trials('openapi, schemas', { needs: [], given: () => ({ json: true }) }),
  ...trials('alpaca-check', { needs: [], endsWith: 'ALPACA_KEY_ID' }),
  ...trials('fix status', {
    needs: [],
    given: ({ desk }) => ({ admin: `http://127.0.0.1:${desk.api.port}` }),
    endsWith: 'fix-adapter',
  }),
];

const ACTIONS_WITH_TEMPORAL = ['order verify', 'executions replay', 'executions adopt'];
export const WITH_ALL_SERVERS = ['bootstrap', 'installation pin', 'recover', 'status'];
/** These start programs or download them. */
export const NOT_TRIED = ['start', 'demo', 'run', 'fix install'];

export const TRIALS: readonly Trial[] = [
  ...OWN_TRIALS,
  ...CASES.filter(({ way }) => COMMANDS.has(way) && !OWN_TRIALS.some((own) => own.way === way)).map(
    ({ way, given }) => ({
      way,
      given,
      needs: ACTIONS_WITH_TEMPORAL.includes(way) ? [DATABASE, TEMPORAL] : [DATABASE],
    }),
  ),
];
