import { InvalidArgumentError, type Command } from 'commander';
import { findDatabaseUrl, loadKafkaConfig } from '../config/config';
import { canonicalDecimal, isDecimalText } from '../domain/decimal';
import { TIMES_IN_FORCE, type TimeInForce } from '../domain/order';
import { addressOf, explainPin, PinError, refusalOf, type Servers } from '../platform/pin';
import { findPin, withDatabase } from '../platform/stored-pin';
import { kafkaServers } from '../services/shared/kafka-settings';
import { checkAdapter, type AdapterCheckOptions, type DutyResult } from '../venues/kit';
import { jsonOption, printOne, printProgress, type OutputOptions } from './output';
import { accountOption } from './shared';

type TimesInForce = NonNullable<AdapterCheckOptions['timesInForce']>;

interface CheckOptions extends OutputOptions {
  readonly brokers?: string;
  readonly topicPrefix: string;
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
    .option('--topic-prefix <prefix>', 'KAFKA_TOPIC_PREFIX of the installation', '')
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

/** `--topic-prefix` doesn't follow KAFKA_TOPIC_PREFIX, so its default can be production's. The check itself needs no database. */
async function refuseOriginalTopics(servers: Servers): Promise<void> {
  const url = findDatabaseUrl();
  if (url === undefined) return;
  const pin = await withDatabase(url, findPin).catch(() => undefined);
  if (pin !== undefined && refusalOf(pin, addressOf(url), servers) !== undefined)
    throw new PinError(explainPin(pin, addressOf(url), 'name its own topics with --topic-prefix'));
}

function lineOf({ duty, fault }: DutyResult): string {
  return fault === undefined ? `✓ ${duty}` : `✗ ${duty}: ${fault}`;
}

async function check(options: CheckOptions): Promise<void> {
  const config = loadKafkaConfig({
    ...(options.brokers === undefined ? {} : { KAFKA_BROKERS: options.brokers }),
    KAFKA_TOPIC_PREFIX: options.topicPrefix,
  });
  const { KAFKA_TOPIC_PREFIX: topicPrefix } = config;
  await refuseOriginalTopics({ brokers: config.KAFKA_BROKERS, topicPrefixes: [topicPrefix] });
  const { executionTopic: topic } = options;
  const executionTopic = topic === undefined ? undefined : `${topicPrefix}${topic}`;
  const results = checkAdapter({
    kafka: { ...kafkaServers(config), topicPrefix, executionTopic },
    accountId: options.account,
    symbol: options.symbol,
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
  }
  const broken = duties.filter(({ fault }) => fault !== null).length;
  const verdict = broken === 0 ? 'the venue adapter fulfils all duties' : `duties broken: ${broken}`;
  printOne(options, { duties, broken }, () => verdict);
  if (broken > 0) process.exitCode = 1;
}
