import { execFile } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { tekilProgram } from '../../src/cli/program';
import { provide } from '../../src/dev/programs/program';
import { temporal } from '../../src/dev/programs/temporal';
import type { RunningSystem } from '../../src/dev/running-system';
import { documentedCommands, wordsOf, type DocumentedCommand } from '../support/documentation';
import { waitFor } from '../support/wait-for';

const COMMAND_TIMEOUT_MS = 30_000;
/** Stands for the account `acme` of the pages, which the system may have already. */
const ACCOUNT = 'documented';
const ORDER = { accountId: ACCOUNT, clientOrderId: '2026-03-14-0001', symbol: 'EURUSD', side: 'buy' };

/** Commands that aren't run here, with the reason. test/repository/documentation.unit checks how they are called. */
const ELSEWHERE: readonly (readonly [RegExp, string])[] = [
  [/^(npm|node) /, 'other tests and drills run them'],
  [/^OTEL_\S+ npm start$/, 'would start a second system; test/drills/jaeger.drill uses the setting'],
  [/^apt /, 'would change the machine, and needs root'],
  [/^kubectl /, 'needs Kubernetes'],
  [/FIX_/, 'needs an account at a broker'],
  [/omnibus=/, "needs a FIX venue's trades; test/venues/fix-start.e2e imports such a file"],
  [/try-decoder|run fill-relay/, "needs a firm's topic; test/executions/fill-relay.kafka has one"],
  [/alpaca/i, 'would reach Alpaca; test/venues/alpaca runs them against a server of its own'],
  [/place_order\.py/, 'test/client/python-example.db runs it'],
  [/curl -N/, 'the stream does not end'],
  [/^tekil (run|status)/, 'test/installation/production.e2e runs them'],
  [
    /DATABASE_OWNER_URL|bootstrap --journal/,
    'needs an owner; test/database/installations.db adds such users',
  ],
  [/^tekil recover/, 'test/system/lost-stores runs it after a loss'],
  [/^tekil adapter-check/, 'shows a faulty adapter; test/installation/secured-servers.e2e runs the command'],
  [/--venues? (main,)?b |venues set b /, 'needs a second venue'],
  [/adopt p8/, 'needs an execution that a crash has left parked'],
];

/** The files that commands read, unless a page shows their content. */
const FILES: Readonly<Record<string, string>> = {
  'instruments.csv':
    'symbol,baseCurrency,quoteCurrency,lotSize,tickSize,minQuantity,maxQuantity\n' +
    ['EURUSD,EUR,USD', 'USDCHF,USD,CHF'].map((names) => `${names},0.1,0.00001,0.1,100000000\n`).join(''),
  '2026-03-14.csv':
    'executionId,accountId,clientOrderId,symbol,side,quantity,price,executedAt\n' +
    `E-20260314-000117,${ACCOUNT},2026-03-14-0001,EURUSD,buy,2.5,1.0845,2026-03-14 09:26:53\n` +
    `E-20260314-000102,${ACCOUNT},2026-03-14-0007,EURUSD,sell,1,1.0851,2026-03-14 09:26:53\n`,
  'table.csv': 'Currency Pair,Long Position,Short Position\nEURUSD,-0.72,0.21\nEURNOK,-1.1,0.3\n',
  'trades.csv':
    'Deal;Account;Instrument;B/S;Amount;Price;Trade Time\n' +
    `D-1;${ACCOUNT};EURUSD;Bought;2.500;1,0845;14-03-2026 05:26:53\n`,
};

/** Runs the commands of the documentation against a system that `tekil start` has started, and returns what goes wrong. */
export async function runDocumentedCommands(system: RunningSystem, folder: string): Promise<string[]> {
  for (const [name, content] of Object.entries(FILES)) writeFileSync(join(folder, name), content);
  const environment = { ...process.env };
  Object.assign(process.env, {
    DATABASE_URL: system.databaseUrl,
    TEMPORAL_ADDRESS: system.temporalAddress,
    KAFKA_BROKERS: system.kafkaBrokers,
    QUOTE_GATE_URL: system.gateUrl,
  });
  try {
    const names = await prepare(system, folder);
    const faults: string[] = [];
    for (const command of documentedCommands()) {
      if (ELSEWHERE.some(([pattern]) => pattern.test(command.text))) continue;
      const fault = await runOne(command, system, folder, names).catch((error: unknown) => String(error));
      if (fault !== undefined) faults.push(`${command.place}: ${command.text}\n  ${fault}`);
    }
    return faults;
  } finally {
    process.exitCode = 0;
    process.env = environment;
  }
}

/** Makes what the pages assume: an account with an order and a position, and executions that were set aside. */
async function prepare(system: RunningSystem, folder: string): Promise<Map<string, string>> {
  const venue = (method: string, path: string, body: unknown) =>
    call(method, `${system.venueControlUrl}/v1/${path}`, body);
  await tekil(folder, 'instruments import instruments.csv');
  const key = (await tekil(folder, `api-key create --account ${ACCOUNT}`)).trim();
  const leaked = (await tekil(folder, `api-key create --account ${ACCOUNT}`)).trim();
  const old = (await tekil(folder, `api-key create --account ${ACCOUNT}`)).trim();
  await venue('PUT', 'behaviour', { default: { copies: 2 } });
  const order = { ...ORDER, accountId: undefined, quantity: '40', type: 'market', timeInForce: 'gtc' };
  await call('POST', `${system.apiUrl}/v1/orders`, order, key);
  await waitFor('the repeated fill', async () =>
    /DUPLICATE .*FILL/.test(await tekil(folder, `order show ${ORDER.clientOrderId} --account ${ACCOUNT}`)),
  );
  const execution = { source: 'LMAX-1', ...ORDER, executedAt: '2026-03-14T09:26:53Z' };
  const fill = { ...execution, type: 'FILL', quantity: '1', price: '1.0815', clientOrderId: 'cut' };
  const sold = { clientOrderId: '2026-03-14-0007', side: 'sell' };
  await venue('PUT', 'behaviour', { default: { order: 'rest' } });
  await call('POST', `${system.apiUrl}/v1/orders`, { ...order, ...sold, quantity: '1' }, key);
  await venue('POST', 'executions', { execution: { ...fill, ...sold, executionId: 'E-20260314-000102' } });
  await venue('PUT', 'behaviour', {});
  const setAside: readonly (readonly [string, unknown])[] = [
    ['q12', { execution: { ...execution, type: 'NEW', executionId: 'q12' }, key: 'a wrong key' }],
    ['q13', { value: '{"executionId":"q13"}', key: 'none' }],
    ['p7', { execution: { ...fill, executionId: 'p7' } }],
    ['p9', { execution: { ...fill, executionId: 'p9' } }],
  ];
  const names = new Map([
    ['acme', ACCOUNT],
    ['KEYID', leaked.slice(3, 19)],
    ['OLD_KEYID', old.slice(3, 19)],
    ['KEY', key],
  ]);
  for (const [name, message] of setAside) {
    await venue('POST', 'executions', message);
    await waitFor(`the execution ${name}`, async () => {
      const [newest = ''] = (await tekil(folder, 'executions list')).split('\n');
      const id = /^\S+/.exec(newest)?.[0] ?? '';
      const isNew = id.startsWith(name.charAt(0)) && ![...names.values()].includes(id);
      if (isNew) names.set(name, id);
      return isNew;
    });
  }
  return names;
}

async function runOne(
  { text, output }: DocumentedCommand,
  system: RunningSystem,
  folder: string,
  names: Map<string, string>,
): Promise<string | undefined> {
  const file = /^cat (\S+)$/.exec(text)?.[1];
  if (file !== undefined) writeFileSync(join(folder, file), `${output.join('\n')}\n`);
  const isTekil = text.startsWith('tekil ');
  const printed = isTekil
    ? await tekil(folder, withNames(text.slice('tekil '.length), names))
    : await shell(text, system, folder, names.get('KEY') ?? '');
  // Later commands name the ids that these print.
  const [, id, kind] = /^(\d+) +(MISSING_HERE|LMAX-1)/m.exec(printed) ?? [];
  if (id !== undefined) names.set(kind === 'LMAX-1' ? '7' : '18', id);
  const lines = printed.replaceAll(ACCOUNT, 'acme').split('\n').map(shapeOf);
  const missing = output.map(shapeOf).find((line) => !lines.some((each) => isLike(each, line)));
  return missing === undefined ? undefined : `does not print "${missing}", but:\n${printed}`;
}

/** A line without its numbers, and without the explanation at its end, because both depend on what was done before. */
function shapeOf(line: string): string {
  return line
    .trimEnd()
    .replace(/ \([^()]*\)$/, '')
    .replaceAll(/-?\d[\d.,:]*(?:T[\d.:]+Z)?/g, '#');
}

/** The page may leave something out (`…`). */
function isLike(line: string, documented: string): boolean {
  const [start = '', end = ''] = documented.split('…');
  return documented.includes('…') ? line.startsWith(start) && line.endsWith(end) : line === documented;
}

function withNames(text: string, names: ReadonlyMap<string, string>): string {
  return text.replaceAll(
    /(?<=^| )(?:acme|KEYID|OLD_KEYID|[qp]\d+|18|7)(?= |$)/g,
    (name) => names.get(name) ?? name,
  );
}

/** Runs a command of `tekil` in this process, which is much faster than a process for each. */
async function tekil(folder: string, text: string): Promise<string> {
  let printed = '';
  const print = (line: unknown): void => {
    printed += `${String(line)}\n`;
  };
  const spies = [
    jest.spyOn(console, 'log').mockImplementation(print),
    jest.spyOn(console, 'error').mockImplementation(() => undefined),
    jest.spyOn(process.stdout, 'write').mockImplementation(() => true),
  ];
  const words = wordsOf(text).map((word) => (word.endsWith('.csv') ? join(folder, word) : word));
  try {
    await tekilProgram().exitOverride().parseAsync(words, { from: 'user' });
  } finally {
    for (const spy of spies) spy.mockRestore();
  }
  return printed;
}

async function shell(text: string, system: RunningSystem, folder: string, key: string): Promise<string> {
  const urls = { 8070: system.venueControlUrl, 8080: system.apiUrl, 8090: system.gateUrl };
  const command = Object.entries(urls).reduce(
    (each, [port, url]) => each.replaceAll(new RegExp(`(http://)?localhost:${port}`, 'g'), url),
    text,
  );
  const { path } = await provide(temporal);
  const env = {
    ...process.env,
    PATH: `${process.env['PATH']}:${dirname(path)}`,
    API: system.apiUrl,
    KEY: key,
    ADMIN_PORT: new URL(system.services['fill-bridge'].adminUrl).port,
  };
  const options = { cwd: folder, env, timeout: COMMAND_TIMEOUT_MS };
  return (await promisify(execFile)('bash', ['--norc', '-c', command], options)).stdout;
}

async function call(method: string, url: string, body: unknown, key?: string): Promise<void> {
  const headers = {
    'content-type': 'application/json',
    ...(key === undefined ? {} : { authorization: `Bearer ${key}` }),
  };
  const response = await fetch(url, { method, headers, body: JSON.stringify(body) });
  if (!response.ok) throw new Error(`${method} ${url}: ${response.status} ${await response.text()}`);
}
