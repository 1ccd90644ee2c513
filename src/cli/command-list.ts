import type { Command } from 'commander';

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
      load: () => (require('./local') as typeof import('./local')).registerStart,
    },
    {
      term: 'demo',
      description: 'show how the system that "start" is running survives duplicates, failures and crashes',
      load: () => (require('./local') as typeof import('./local')).registerDemo,
    },
    {
      term: 'samples [options]',
      description: 'give an empty installation keys, and instruments and money for the simulated venue',
      load: () => (require('./samples') as typeof import('./samples')).registerSamples,
    },
  ],
  'Trading:': [
    {
      term: 'order',
      description: 'list, show, cancel, verify and repair orders',
      load: () => (require('./order') as typeof import('./order')).registerOrder,
    },
    {
      term: 'group',
      description: 'list, show and cancel brackets and TWAPs',
      load: () => (require('./group') as typeof import('./group')).registerGroup,
    },
    {
      term: 'executions',
      description: 'inspect quarantined and parked executions, and decide what happens to them',
      load: () => (require('./executions') as typeof import('./executions')).registerExecutions,
    },
    {
      term: 'trading',
      description: 'halt and resume trading (kill switch), and set pre-trade risk limits',
      load: () => (require('./trading') as typeof import('./trading')).registerTrading,
    },
    {
      term: 'venues',
      description: 'show, halt and resume venues',
      load: () => (require('./venues') as typeof import('./venues')).registerVenues,
    },
    {
      term: 'instruments',
      description: 'define which symbols can be traded, and how',
      load: () => (require('./instruments') as typeof import('./instruments')).registerInstruments,
    },
    {
      term: 'holidays',
      description: 'define days with other trading hours',
      load: () => (require('./holidays') as typeof import('./holidays')).registerHolidays,
    },
  ],
  'Accounts and books:': [
    {
      term: 'accounts',
      description: 'open, close, list and name accounts',
      load: () => (require('./accounts') as typeof import('./accounts')).registerAccounts,
    },
    {
      term: 'plan',
      description: 'set the terms that many accounts share, and those of new ones',
      load: () => (require('./plan') as typeof import('./plan')).registerPlan,
    },
    {
      term: 'api-key',
      description: 'create, list, rotate, revoke and limit API keys',
      load: () => (require('./api-key') as typeof import('./api-key')).registerApiKey,
    },
    {
      term: 'positions',
      description: 'list, verify and adjust positions',
      load: () => (require('./positions') as typeof import('./positions')).registerPositions,
    },
    {
      term: 'balances',
      description: 'show the money of accounts',
      load: () => (require('./balances') as typeof import('./balances')).registerBalances,
    },
    {
      term: 'margin [options]',
      description: 'list the equity, margin and level of margin accounts, worst first, as CSV',
      load: () => (require('./margin') as typeof import('./margin')).registerMargin,
    },
    {
      term: 'price',
      description: 'show and set the prices that value accounts',
      load: () => (require('./price') as typeof import('./price')).registerPrice,
    },
    {
      term: 'transfer [options]',
      description:
        'deposit, withdraw, transfer or correct money; safe to repeat; exits with 2 if it is refused',
      load: () => (require('./transfer') as typeof import('./transfer')).registerTransfer,
    },
    {
      term: 'charge [options]',
      description: 'book a fee or a credit between the firm and an account; safe to repeat',
      load: () => (require('./transfer') as typeof import('./transfer')).registerCharge,
    },
    {
      term: 'commission',
      description: 'set and report what the firm charges for trades',
      load: () => (require('./commission') as typeof import('./commission')).registerCommission,
    },
    {
      term: 'swaps',
      description: 'set what positions cost or earn overnight',
      load: () => (require('./night') as typeof import('./night')).registerSwaps,
    },
    {
      term: 'night',
      description: "book swaps and conversions at the trading day's end",
      load: () => (require('./night') as typeof import('./night')).registerNight,
    },
    {
      term: 'statement',
      description: "print an account's books as CSV",
      load: () => (require('./statement') as typeof import('./statement')).registerStatement,
    },
    {
      term: 'reconcile',
      description: "compare the fills with a broker's statements",
      load: () => (require('./reconcile') as typeof import('./reconcile')).registerReconcile,
    },
    {
      term: 'firm',
      description: 'show what the firm has earned, and what it is exposed to',
      load: () => (require('./firm') as typeof import('./firm')).registerFirm,
    },
  ],
  'Installation:': [
    {
      term: 'migrate [options]',
      description: 'create or update the database schema; running it again changes nothing',
      load: () => (require('./migrate') as typeof import('./migrate')).registerMigrate,
    },
    {
      term: 'bootstrap [options]',
      description: 'migrate the database and create the search attributes, topics and schedules',
      load: () => (require('./bootstrap') as typeof import('./bootstrap')).registerBootstrap,
    },
    {
      term: 'installation',
      description: "keep copies of the database away from this installation's topics and namespace",
      load: () => (require('./installation') as typeof import('./installation')).registerInstallation,
    },
    {
      term: 'run <process>',
      description: 'run one process in the foreground, configured by the environment; docs/production.md',
      load: () => (require('./run') as typeof import('./run')).registerRun,
    },
    {
      term: 'status [options]',
      description:
        'check servers, processes and settings; exits with 1 if a check fails, else with 2 if a setting is unsafe',
      load: () => (require('./status') as typeof import('./status')).registerStatus,
    },
    {
      term: 'kafka-acls [options]',
      description: 'allow the Kafka users of the processes what they need; requires an administrator',
      load: () => (require('./kafka-acls') as typeof import('./kafka-acls')).registerKafkaAcls,
    },
    {
      term: 'schedules',
      description: 'manage the schedules of the dedup cleanup and the position verification',
      load: () => (require('./schedules') as typeof import('./schedules')).registerSchedules,
    },
    {
      term: 'dedup',
      description: 'inspect the dedup rows',
      load: () => (require('./dedup') as typeof import('./dedup')).registerDedup,
    },
    {
      term: 'recover [options]',
      description:
        'make the stores agree again after one of them was restored or has lost its data; docs/backup.md',
      load: () => (require('./recover') as typeof import('./recover')).registerRecover,
    },
  ],
  'Integration:': [
    {
      term: 'adapter-check [options]',
      description:
        'send test orders to a venue adapter and print which conformance checks it fails (TLS and logins of Kafka: KAFKA_TLS and so on); exits with 1 if any',
      load: () => (require('./adapter-check') as typeof import('./adapter-check')).registerAdapterCheck,
    },
    {
      term: 'alpaca-check [options]',
      description:
        'test what the adapter assumes of Alpaca, by trading about 20 dollars on the paper account of ALPACA_KEY_ID and ALPACA_SECRET_KEY; exits with 1 if anything fails',
      load: () => (require('./alpaca-check') as typeof import('./alpaca-check')).registerAlpacaCheck,
    },
    {
      term: 'fix',
      description: 'connect venues that speak FIX',
      load: () => (require('./fix') as typeof import('./fix')).registerFix,
    },
    {
      term: 'openapi [options]',
      description: 'write the OpenAPI document of the API into docs/openapi.json',
      load: () => (require('./openapi') as typeof import('./openapi')).registerOpenapi,
    },
    {
      term: 'schemas [options]',
      description: 'write the JSON Schemas of the Kafka topics and the public workflows to docs/schemas',
      load: () => (require('./schemas') as typeof import('./schemas')).registerSchemas,
    },
  ],
};
