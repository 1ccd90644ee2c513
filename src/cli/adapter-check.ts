import { InvalidArgumentError, type Command } from 'commander';
import { loadKafkaConfig } from '../config/config';
import { canonicalDecimal, isDecimalText } from '../domain/decimal';
import { TIMES_IN_FORCE, type TimeInForce } from '../domain/order';
import { MAIN_VENUE } from '../domain/venue';
import { venuePrefix } from '../kafka/topics';
import { guardCommand } from '../services/shared/installation-pin';
import { commandTopics, kafkaServers } from '../services/shared/kafka-settings';
import { refuseHalted, refuseRealTrades } from '../services/shared/test-orders';
import { checkAdapter, type AdapterCheckOptions, type DutyResult } from '../venues/kit';
import { jsonOption, printOne, printProgress, type OutputOptions } from './output';
import { accountOption } from './shared';

type TimesInForce = NonNullable<AdapterCheckOptions['timesInForce']>;

interface CheckOptions extends OutputOptions {
  readonly brokers?: string;
  readonly venue: string;
  readonly tradeForReal?: boolean;
  readonly executionTopic?: string;
  readonly account?: string;
  readonly symbol: string;
  readonly quantity: string;
  readonly restingPrice: string;
  readonly timeInForce: TimesInForce;
  readonly timeout: number;
  readonly silence: number;
}

/** `tekil adapter-check` */
export function registerAdapterCheck(program: Command): void {
  program
    .command('adapter-check')
    .option('--brokers <addresses>', 'Kafka brokers, as host:port,host:port (default: KAFKA_BROKERS)')
    .option('--venue <name>', 'venue of the adapter', MAIN_VENUE)
    .option('--trade-for-real', 'send the test orders although the installation is pinned')
    .option('--execution-topic <topic>', 'topic of the adapter, if EXECUTION_SOURCES gives it one of its own')
    .addOption(accountOption('account of the test orders').default(undefined, 'a new one'))
    .option('--symbol <symbol>', 'symbol of the test orders', 'EURUSD')
    .option('--quantity <quantity>', 'quantity of each test order', decimalText, '1')
    .option(
      '--resting-price <price>',
      'price at which the venue does not fill a buy order',
      decimalText,
      '0.01',
    )
    .option(
      '--time-in-force <names>',
      'time in force of the market orders and of the limit orders, such as ioc,day',
      timesInForce,
      { market: 'gtc', limit: 'gtc' },
    )
    .option('--timeout <ms>', 'time limit for each answer', Number, 10_000)
    .option('--silence <ms>', 'time after which no more executions are expected', Number, 1_000)
    .addOption(jsonOption())
    .action(check);
}

function decimalText(text: string): string {
  if (isDecimalText(text)) return canonicalDecimal(text);
  throw new InvalidArgumentError('It must be a decimal such as 1.5.');
}

function timesInForce(text: string): TimesInForce {
  const [market = '', limit = market, ...others] = text.split(',');
  if (isTimeInForce(market) && isTimeInForce(limit) && others.length === 0) return { market, limit };
  throw new InvalidArgumentError('It must be one or two of gtc, day, ioc and fok, such as ioc,day.');
}

/** Test orders have no end date. */
function isTimeInForce(text: string): text is TimeInForce {
  return text !== 'gtd' && (TIMES_IN_FORCE as readonly string[]).includes(text);
}

function lineOf({ duty, fault }: DutyResult): string {
  return fault === undefined ? `✓ ${duty}` : `✗ ${duty}: ${fault}`;
}

async function check(options: CheckOptions): Promise<void> {
  const { brokers, venue, symbol, account: accountId, tradeForReal = false } = options;
  const config = loadKafkaConfig(brokers === undefined ? {} : { KAFKA_BROKERS: brokers });
  if (!commandTopics(config).has(venue)) throw new Error('--venue must be main or one of VENUES');
  const orders = { accountId, symbol, venue };
  await guardCommand(config, config.DATABASE_URL);
  await refuseHalted(config, orders);
  await refuseRealTrades(config, venue, tradeForReal);
  const topicPrefix = venuePrefix(config.KAFKA_TOPIC_PREFIX, venue);
  const { executionTopic: topic } = options;
  const executionTopic = topic === undefined ? undefined : `${topicPrefix}${topic}`;
  const results = checkAdapter({
    kafka: { ...kafkaServers(config), topicPrefix, executionTopic },
    accountId,
    symbol,
    quantity: options.quantity,
    restingPrice: options.restingPrice,
    timesInForce: options.timeInForce,
    timeoutMs: options.timeout,
    silenceMs: options.silence,
  });
  const interrupted = new AbortController();
  process.once('SIGINT', () => {
    console.error('stopping after this duty, to cancel the test orders');
    interrupted.abort(new Error('the check was interrupted'));
  });
  const duties: { duty: string; fault: string | null }[] = [];
  for await (const result of results) {
    duties.push({ ...result, fault: result.fault ?? null });
    printProgress(options, lineOf(result));
    interrupted.signal.throwIfAborted();
    await refuseHalted(config, orders);
  }
  const broken = duties.filter(({ fault }) => fault !== null).length;
  const verdict = broken === 0 ? 'the venue adapter fulfils all duties' : `duties broken: ${broken}`;
  printOne(options, { duties, broken }, () => verdict);
  if (broken > 0) process.exitCode = 1;
}
