import type { Command } from 'commander';
import type { registerAccounts } from './accounts';
import type { registerAdapterCheck } from './adapter-check';
import type { registerAlpacaCheck } from './alpaca-check';
import type { registerApiKey } from './api-key';
import type { registerBalances } from './balances';
import type { registerBootstrap } from './bootstrap';
import type { registerCommission } from './commission';
import type { registerDedup } from './dedup';
import type { registerExecutions } from './executions';
import type { registerFirm } from './firm';
import type { registerFix } from './fix';
import type { registerGroup } from './group';
import type { registerHolidays } from './holidays';
import type { registerInstallation } from './installation';
import type { registerInstruments } from './instruments';
import type { registerKafkaAcls } from './kafka-acls';
import type { registerDemo, registerStart } from './local';
import type { registerMargin } from './margin';
import type { registerMigrate } from './migrate';
import type { registerNight, registerSwaps } from './night';
import type { registerOpenapi } from './openapi';
import type { registerOrder } from './order';
import type { registerPlan } from './plan';
import type { registerPositions } from './positions';
import type { registerPrice } from './price';
import type { registerReconcile } from './reconcile';
import type { registerRecover } from './recover';
import type { registerRun } from './run';
import type { registerSamples } from './samples';
import type { registerSchedules } from './schedules';
import type { registerSchemas } from './schemas';
import type { registerStatement } from './statement';
import type { registerStatus } from './status';
import type { registerTrading } from './trading';
import type { registerCharge, registerTransfer } from './transfer';
import type { registerVenues } from './venues';

export interface ListedCommand {
  /** The name, with what follows it in `tekil --help`. */
  readonly term: string;
  readonly description: string;
  /** Loads the command's module, and returns the function that adds the command to the program. */
  readonly load: () => (program: Command) => void;
}

/** The commands, under their headings in the help. Loading all their modules would take seconds. */
export const COMMAND_LIST: Readonly<Record<string, readonly ListedCommand[]>> = {
  'Try it:': [
    {
      term: 'start [options]',
      description: 'run the whole system on this machine; the first start downloads it',
      load: () => require('./local').registerStart as typeof registerStart,
    },
    {
      term: 'demo',
      description: 'show how the system that "start" is running survives duplicates, failures and crashes',
      load: () => require('./local').registerDemo as typeof registerDemo,
    },
    {
      term: 'samples [options]',
      description: 'give an empty installation keys, and instruments and money for the simulated venue',
      load: () => require('./samples').registerSamples as typeof registerSamples,
    },
  ],
  'Trading:': [
    {
      term: 'order',
      description: 'list, show, cancel, verify and repair orders',
      load: () => require('./order').registerOrder as typeof registerOrder,
    },
    {
      term: 'group',
      description: 'list, show and cancel brackets and TWAPs',
      load: () => require('./group').registerGroup as typeof registerGroup,
    },
    {
      term: 'executions',
      description: 'inspect quarantined and parked executions, and decide what happens to them',
      load: () => require('./executions').registerExecutions as typeof registerExecutions,
    },
    {
      term: 'trading',
      description: 'halt and resume trading (kill switch), and set pre-trade risk limits',
      load: () => require('./trading').registerTrading as typeof registerTrading,
    },
    {
      term: 'venues',
      description: 'show, halt and resume venues',
      load: () => require('./venues').registerVenues as typeof registerVenues,
    },
    {
      term: 'instruments',
      description: 'define which symbols can be traded, and how',
      load: () => require('./instruments').registerInstruments as typeof registerInstruments,
    },
    {
      term: 'holidays',
      description: 'define days with other trading hours',
      load: () => require('./holidays').registerHolidays as typeof registerHolidays,
    },
  ],
  'Accounts and books:': [
    {
      term: 'accounts',
      description: 'open, close, list and name accounts',
      load: () => require('./accounts').registerAccounts as typeof registerAccounts,
    },
    {
      term: 'plan',
      description: 'set the terms that many accounts share, and those of new ones',
      load: () => require('./plan').registerPlan as typeof registerPlan,
    },
    {
      term: 'api-key',
      description: 'create, list, rotate, revoke and limit API keys',
      load: () => require('./api-key').registerApiKey as typeof registerApiKey,
    },
    {
      term: 'positions',
      description: 'list, verify and adjust positions',
      load: () => require('./positions').registerPositions as typeof registerPositions,
    },
    {
      term: 'balances',
      description: 'show the money of accounts',
      load: () => require('./balances').registerBalances as typeof registerBalances,
    },
    {
      term: 'margin [options]',
      description: 'list the equity, margin and level of margin accounts, worst first, as CSV',
      load: () => require('./margin').registerMargin as typeof registerMargin,
    },
    {
      term: 'price',
      description: 'show and set the prices that value accounts',
      load: () => require('./price').registerPrice as typeof registerPrice,
    },
    {
      term: 'transfer [options]',
      description:
        'deposit, withdraw, transfer or correct money; safe to repeat; exits with 2 if it is refused',
      load: () => require('./transfer').registerTransfer as typeof registerTransfer,
    },
    {
      term: 'charge [options]',
      description: 'book a fee or a credit between the firm and an account; safe to repeat',
      load: () => require('./transfer').registerCharge as typeof registerCharge,
    },
    {
      term: 'commission',
      description: 'set and report what the firm charges for trades',
      load: () => require('./commission').registerCommission as typeof registerCommission,
    },
    {
      term: 'swaps',
      description: 'set what positions cost or earn overnight',
      load: () => require('./night').registerSwaps as typeof registerSwaps,
    },
    {
      term: 'night',
      description: "book swaps and conversions at the trading day's end",
      load: () => require('./night').registerNight as typeof registerNight,
    },
    {
      term: 'statement',
      description: "print an account's books as CSV",
      load: () => require('./statement').registerStatement as typeof registerStatement,
    },
    {
      term: 'reconcile',
      description: "compare the fills with a broker's statements",
      load: () => require('./reconcile').registerReconcile as typeof registerReconcile,
    },
    {
      term: 'firm',
      description: 'show what the firm has earned, and what it is exposed to',
      load: () => require('./firm').registerFirm as typeof registerFirm,
    },
  ],
  'Installation:': [
    {
      term: 'migrate [options]',
      description: 'create or update the database schema; running it again changes nothing',
      load: () => require('./migrate').registerMigrate as typeof registerMigrate,
    },
    {
      term: 'bootstrap [options]',
      description: 'set up the database, its users and pin, the namespace, the topics and the schedules',
      load: () => require('./bootstrap').registerBootstrap as typeof registerBootstrap,
    },
    {
      term: 'installation',
      description: "keep copies of the database away from this installation's topics and namespace",
      load: () => require('./installation').registerInstallation as typeof registerInstallation,
    },
    {
      term: 'run <process...>',
      description: 'run processes in the foreground, configured by the environment; docs/processes.md',
      load: () => require('./run').registerRun as typeof registerRun,
    },
    {
      term: 'status [options]',
      description:
        'check if it is safe to trade; exits with 1 if a check fails, else with 2 if a safeguard is missing',
      load: () => require('./status').registerStatus as typeof registerStatus,
    },
    {
      term: 'kafka-acls [options]',
      description: 'allow the Kafka users of the processes what they need; requires an administrator',
      load: () => require('./kafka-acls').registerKafkaAcls as typeof registerKafkaAcls,
    },
    {
      term: 'schedules',
      description: 'manage the schedules of the dedup cleanup and the position verification',
      load: () => require('./schedules').registerSchedules as typeof registerSchedules,
    },
    {
      term: 'dedup',
      description: 'inspect the dedup rows',
      load: () => require('./dedup').registerDedup as typeof registerDedup,
    },
    {
      term: 'recover [options]',
      description:
        'make the stores agree again after one of them was restored or has lost its data; docs/backup.md',
      load: () => require('./recover').registerRecover as typeof registerRecover,
    },
  ],
  'Integration:': [
    {
      term: 'adapter-check [options]',
      description:
        'send test orders to a venue adapter and print which conformance checks it fails (TLS and logins of Kafka: KAFKA_TLS and so on); exits with 1 if any',
      load: () => require('./adapter-check').registerAdapterCheck as typeof registerAdapterCheck,
    },
    {
      term: 'alpaca-check [options]',
      description:
        'test what the adapter assumes of Alpaca, by trading about 20 dollars on the paper account of ALPACA_KEY_ID and ALPACA_SECRET_KEY; exits with 1 if anything fails',
      load: () => require('./alpaca-check').registerAlpacaCheck as typeof registerAlpacaCheck,
    },
    {
      term: 'fix',
      description: 'connect venues that speak FIX',
      load: () => require('./fix').registerFix as typeof registerFix,
    },
    {
      term: 'openapi [options]',
      description: 'write the OpenAPI document of the API into docs/openapi.json',
      load: () => require('./openapi').registerOpenapi as typeof registerOpenapi,
    },
    {
      term: 'schemas [options]',
      description: 'write the JSON Schemas of the Kafka topics and the public workflows to docs/schemas',
      load: () => require('./schemas').registerSchemas as typeof registerSchemas,
    },
  ],
};
