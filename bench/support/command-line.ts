import { Argument, Command, InvalidArgumentError, Option } from 'commander';
import { againstOption } from './builds';
import { TRIGGER_SETS, TRIGGERS } from './recovery-triggers';

/** Parts with a file of their own in bench/. Each runs alone, and only `floods` and `quotes` take an option, `--against`. */
export const PROGRAMS = [
  'console',
  'fix',
  'floods',
  'gate',
  'growth',
  'import',
  'layouts',
  'limits',
  'money',
  'positions',
  'purge',
  'quotes',
];

const HELP = `
These parts run alone, and take none of these options, except that "floods" and "quotes" take --against:
  ${PROGRAMS.join(', ')}

"aged" counts buffers with no history, a month and a year. Its defaults are --orders 300000 --seconds 30.
"app-calls" times changes of exits, positions, fills and the statement, on an account with 2 groups and on one with 5,000.
"retail" compares plain orders with those of margin accounts that pay a commission.
"cost" divides the processor time of a filled order among the processes, and that of PostgreSQL among its users.
"tracing" compares filled orders with tracing off and with every order traced.
"checks" fills orders beside resting ones, with and without checks. Its defaults are --orders 2000 --rounds 4 --warm-up 300.
"prices" measures the sampler before and after an hour with an open snapshot. It needs 2 GB each of disk and memory.
"close-day" closes a day of 20,000 accounts beside orders, and compares the speed and the reports with the previous release.
"processes" measures an idle second with one and with many of each program. Its defaults are --rounds 2 --seconds 15 --warm-up 100.
"recovery" probes stops and cancels during its --triggers. "overload" has only the lasting burst. These names stand for several:
${Object.entries(TRIGGER_SETS)
  .map(([name, triggers]) => `  ${name.padEnd(12)} ${triggers.join(', ')}`)
  .join('\n')}

"busy" measures cancels, replacements and fills of many orders. "bursts" runs these parts:
  plain-speed  filled orders and cancel-all, only with --against
  gap          resting orders fill in one batch, then the entries of brackets, then their take profits
  large-gap    the same with 1,000 brackets, once
  twaps        slices are due in the same second, beside one plain order a second
  burst        six callers place 300 brackets, and retry each 503
  close-out    one price puts the margin accounts into close-out
  closes       one close on an idle system; then 1,000 (--orders) clients with a stop at once, at a quick and at a slow venue
  trailing     the market rises for 72 s; a stop's lag is the age of the price that it follows

"network" delays the answers of servers. Its clients have margin accounts and pay a commission:
  busy-account   filled orders of one account and of many, with PostgreSQL 10 ms away
  busy-position  resting orders of one position fill at once, at 0 and 5 ms, beside one order a second of others
  round-trips    those to PostgreSQL for which an answer and a booked fill wait
  delays         times and rates at 0, 2, 5 and 10 ms, and with Temporal 30 ms away`;

function positiveNumber(text: string): number {
  if (/^[1-9]\d*$/.test(text)) return Number(text);
  throw new InvalidArgumentError('It must be a whole number above 0.');
}

/** Reads the arguments of `npm run bench`. */
export function parseCommandLine(parts: readonly string[]): Command {
  return new Command('npm run bench --')
    .addArgument(
      new Argument('[parts...]', 'what to measure')
        .choices(parts)
        .default(['filled', 'latency', 'overload', 'quiet', 'new']),
    )
    .addOption(againstOption())
    .option('--balances', 'also fill orders of an instrument that moves balances')
    .option(
      '--defaults',
      'keep the default limits and deadlines, which most parts raise to survive a slow machine',
    )
    .option('--set <NAME=VALUE...>', 'change settings in all builds')
    .option('--profile <folder>', 'write CPU profiles of the processes to this folder')
    .option('--rounds <number>', 'rounds of each case; 3 in "bursts" and "network"', positiveNumber, 5)
    .option('--seconds <number>', 'length of a round', positiveNumber, 12)
    .option(
      '--warm-up <orders>',
      'orders before the first round; 300 in "bursts" and "network"',
      positiveNumber,
      1_000,
    )
    .option(
      '--rate <orders>',
      'take this as the highest rate a second instead of measuring it',
      positiveNumber,
    )
    .option('--accounts <number>', 'accounts in the part "backend"', positiveNumber, 5_000)
    .option('--minutes <number>', 'length of the part "memory"', positiveNumber, 30)
    .option(
      '--orders <number>',
      'open orders in the parts of "busy" and in "plain-speed"; orders or clients in "recovery"; orders of 50 fills in "relay"; orders for each rate in "network", there 200',
      positiveNumber,
      1_000,
    )
    .option(
      '--groups <number>',
      'groups or accounts in "retail" and the parts of "bursts" and "network"',
      positiveNumber,
      200,
    )
    .option('--processes <number>', 'of each program in the part "processes"', positiveNumber, 8)
    .option('--fills <number>', 'resting orders in "busy-position"', positiveNumber, 400)
    .option('--streams <number>', 'readers in the part "price-streams", up to 1000', positiveNumber, 1_000)
    .addOption(
      new Option('--triggers <names...>', 'those of the part "recovery"')
        .choices([...Object.keys(TRIGGERS), ...Object.keys(TRIGGER_SETS)])
        .default(Object.keys(TRIGGERS), 'all'),
    )
    .option(
      '--trigger-seconds <number>',
      'length of each lasting trigger, instead of 15 to 30',
      positiveNumber,
    )
    .option('--no-idle-minute', 'after a gap, do not wait for a minute to see the machine idle')
    .addHelpText('after', HELP)
    .parse();
}
