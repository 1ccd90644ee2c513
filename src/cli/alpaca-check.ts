import { appendFileSync, writeFileSync } from 'node:fs';
import type { Command } from 'commander';
import { loadStandaloneConfig } from '../config/config';
import { MAIN_VENUE } from '../domain/venue';
import { guardCommand } from '../services/shared/installation-pin';
import { refuseHalted } from '../services/shared/test-orders';
import { SelfCheck, type Finding } from '../venues/alpaca/self-check';
import { readAlpacaSettings } from '../venues/alpaca/settings';
import { jsonOption, printOne, printProgress, type OutputOptions } from './output';

/** `tekil alpaca-check` */
export function registerAlpacaCheck(program: Command): void {
  program
    .command('alpaca-check')
    .option('--record <file>', 'write the requests and answers to a file, without keys and account numbers')
    .addOption(jsonOption())
    .action(check);
}

async function check(options: OutputOptions & { readonly record?: string }): Promise<void> {
  const { record } = options;
  const config = loadStandaloneConfig();
  const settings = readAlpacaSettings(config);
  await guardCommand(config, config.DATABASE_URL);
  await refuseHalted(config, { accountId: config.ALPACA_ACCOUNT, symbol: '', venue: MAIN_VENUE });
  if (record !== undefined) writeFileSync(record, '');
  const interruption = new AbortController();
  const { signal } = interruption;
  // Not `once`: npm passes on a Ctrl-C that the terminal has already sent.
  for (const name of ['SIGINT', 'SIGTERM']) {
    process.on(name, () => {
      if (!signal.aborted) console.error('stopping, after cancelling the test orders');
      interruption.abort(new Error('the check was interrupted'));
    });
  }
  const findings: Finding[] = [];
  const left = await new SelfCheck({
    settings,
    signal,
    maxClockOffsetMs: config.QUOTE_MAX_CLOCK_OFFSET_MS,
    onFinding: (finding) => {
      const { holds, assumption, durationMs, detail } = finding;
      findings.push(finding);
      printProgress(
        options,
        `${holds ? '✓' : '✗'} ${assumption} (${durationMs} ms)${detail && `: ${detail}`}`,
      );
    },
    onExchange: (exchange) => {
      if (record !== undefined) appendFileSync(record, `${JSON.stringify(exchange)}\n`);
    },
  }).run();
  const passed = !signal.aborted && left.length === 0 && findings.every(({ holds }) => holds);
  printOne(options, { findings, left, passed }, () => [
    ...left.map((what) => `left over: ${what}`),
    passed ? 'Alpaca behaves as the adapter assumes' : 'the check has not passed',
  ]);
  if (!passed) process.exitCode = 1;
}
