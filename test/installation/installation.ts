import { execFile, type ChildProcess } from 'node:child_process';
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { promisify } from 'node:util';
import { startOrder } from '../../src/client/temporal';
import { claimDataDirectory } from '../../src/dev/data-directory';
import { programFolder } from '../../src/dev/home';
import { isRunning, type ProcessRecord } from '../../src/dev/process-record';
import { readRunningSystem, SERVICE_NAMES } from '../../src/dev/running-system';
import { packageRoot } from '../../src/platform/package-root';
import { VERSION } from '../../src/platform/version';
import { anInput } from '../orders/submission-system';
import { keysOf, requestsOf, storeLocally } from '../releases/stored';
import { codeBlocks, documentationPages } from '../support/documentation';
import { followLinks } from '../repository/manual-links';
import { openShell, pasteInto, type Shell } from '../repository/shell';
import { temporalClient } from '../support/temporal-client';
import { waitFor } from '../support/wait-for';
import { runDocumentedCommands } from './documented-commands';
import { readmeCommand, tutorialCommands, TutorialTerminal } from './tutorial';

const INSTALL_TIMEOUT_MS = 600_000;
const START_TIMEOUT_MS = 600_000;
/** PostgreSQL, Temporal and Kafka. */
const SERVERS = 3;
const LOG_LINES = 40;
/** The release that has left the data. */
const EARLIER = '0.1.0';
/** EURUSD as a new data folder has it. That of the earlier release moves no money and takes no stop orders. */
const NEW_EURUSD = `symbol,baseCurrency,quoteCurrency,lotSize,tickSize,minQuantity,maxQuantity,stopOrders,settlement,moneyDecimals
EURUSD,EUR,USD,0.0001,0.00001,0.0001,1000000000,stop stop_limit,spot,2
`;

export interface Installation {
  /** What `npm install` is given. */
  readonly source: 'a packed file' | 'a git URL';
  readonly shell: Shell;
  /** The folder of the user's Node.js. Default: the one that runs the tests. */
  readonly nodeFolder?: string;
  /** True if the PATH has only what the README asks for, and the first start must download everything else. */
  readonly isNewMachine?: boolean;
}

interface Start {
  readonly child: ChildProcess;
  readonly exitCode: Promise<unknown>;
  readonly output: string;
  /** The two printed commands: submit an order, show the positions. */
  readonly commands: readonly string[];
}

const run = promisify(execFile);

/** A folder that contains nothing but the installed package and its data. */
class UserFolder {
  readonly path = mkdtempSync(join(tmpdir(), 'tekil-start-'));
  readonly dataDir = join(this.path, '.tekil-data');
  readonly #freshPath = join(this.path, 'bin');
  readonly #installation: Installation;
  readonly #children: ChildProcess[] = [];

  constructor(installation: Installation) {
    this.#installation = installation;
  }

  /** The system has its own servers, like a second one on the same machine. */
  get environment(): NodeJS.ProcessEnv {
    const { DATABASE_URL, TEMPORAL_ADDRESS, KAFKA_BROKERS, TEKIL_HOME, ...others } = process.env;
    const { nodeFolder, isNewMachine = false } = this.#installation;
    const path = [nodeFolder, isNewMachine ? this.#freshPath : others['PATH']]
      .filter((part) => part !== undefined)
      .join(delimiter);
    return { ...others, PATH: path, ...(isNewMachine ? {} : { TEKIL_HOME: programFolder() }) };
  }

  /** Runs a command to its end, and returns what it prints. */
  async run(command: string, ...args: readonly string[]): Promise<string> {
    const options = { cwd: this.path, env: this.environment, timeout: INSTALL_TIMEOUT_MS };
    return (await run(command, args, options)).stdout;
  }

  /** Runs a command in the user's shell, and returns what it prints. */
  paste(command = 'false'): Promise<string> {
    const place = { cwd: this.path, env: this.environment, timeout: INSTALL_TIMEOUT_MS };
    return pasteInto(this.#installation.shell, command, place);
  }

  async install(): Promise<void> {
    await run(join(packageRoot(), '.ci', 'fresh-path'), [this.#freshPath, 'curl', 'date', 'git']);
    const quietly = ['--no-audit', '--no-fund', '--prefer-offline', '--loglevel=error'];
    const allowed = this.#installation.source === 'a git URL' ? ['--allow-git=root'] : [];
    await this.run('npm', 'install', ...quietly, ...allowed, await this.#source());
  }

  async #source(): Promise<string> {
    if (this.#installation.source === 'a git URL') return `git+file://${packageRoot()}`;
    const options = ['--silent', '--ignore-scripts', `--pack-destination=${this.path}`];
    return join(this.path, (await this.run('npm', 'pack', ...options, packageRoot())).trim());
  }

  /** Starts the whole system with the installed package. @param line of the manual, which is written for a checkout */
  start(line = readmeCommand('npm start')): Promise<Start> {
    return this.#start(this.path, this.environment, line.replace('npm start', 'exec npx tekil start'));
  }

  /** Starts it from the sources, with the same data and programs. */
  startCheckout(): Promise<Start> {
    const environment = { TEKIL_HOME: join(this.path, '.tekil'), ...this.environment };
    return this.#start(packageRoot(), environment, `exec ${readmeCommand('npm start')}`);
  }

  async #start(cwd: string, env: NodeJS.ProcessEnv, command: string): Promise<Start> {
    const child = openShell(this.#installation.shell, { cwd, env: { ...env, TEKIL_DATA: this.dataDir } });
    child.stdin.end(`${command}\n`);
    this.#children.push(child);
    let output = '';
    const isStarted = (): boolean => output.includes('Press Ctrl-C');
    const keep = (chunk: Buffer): void => {
      output += chunk.toString();
    };
    child.stdout.on('data', keep);
    child.stderr.on('data', keep);
    const exitCode = new Promise((resolve) =>
      child.once('exit', (code) => {
        // It gives up if one of its processes keeps failing. The logs are deleted after the test.
        if (code === 1 && isStarted())
          process.stderr.write(`${command} has ended:\n${output}\n${this.#warnings()}\n`);
        resolve(code);
      }),
    );
    await waitFor(command, () => isStarted() || child.exitCode !== null, START_TIMEOUT_MS);
    if (!isStarted()) throw new Error(output);
    // A command continues on the next line after a backslash.
    return { child, exitCode, output, commands: output.match(/^curl (.*\\\n)*.*$/gm) ?? [] };
  }

  /** All running programs that the system has recorded. */
  runningPrograms(): ProcessRecord[] {
    const folder = join(this.dataDir, 'pids');
    return readdirSync(folder)
      .map((file) => JSON.parse(readFileSync(join(folder, file), 'utf8')) as ProcessRecord)
      .filter(isRunning);
  }

  /** The last warnings and errors in the logs of Tekil's processes. */
  #warnings(): string {
    const lines = SERVICE_NAMES.flatMap((name) =>
      readFileSync(join(this.dataDir, 'logs', `${name}.log`), 'utf8').split('\n'),
    );
    const warnings = lines.filter((line) => !line.includes('"level":30'));
    return warnings.slice(-LOG_LINES).join('\n');
  }

  async remove(): Promise<void> {
    for (const child of this.#children) signalGroup(child, 'SIGKILL');
    await Promise.all(this.runningPrograms().map(({ pid }) => run('kill', ['-9', String(pid)])));
    rmSync(this.path, { recursive: true, force: true });
  }
}

function signalGroup({ pid }: ChildProcess, signal: NodeJS.Signals): void {
  try {
    process.kill(-(pid ?? 0), signal);
  } catch {
    // It has ended.
  }
}

function bodyOf(answer: string): string | undefined {
  return answer.split('\r\n\r\n').at(-1);
}

/** The program in the README that uses the client. */
export function exampleProgram(): string {
  const readme = readFileSync(join(packageRoot(), 'README.md'), 'utf8');
  return /```js\n(.*?)```/s.exec(readme)![1]!;
}

/** Tests what a new user does, in a folder with data of an earlier release. Each test continues where the last one stopped. */
export function testInstallation(installation: Installation): void {
  const { source, shell, isNewMachine = false } = installation;
  let user: UserFolder;
  let system: Start;
  beforeAll(async () => {
    user = new UserFolder(installation);
    await Promise.all([user.install(), storeLocally(EARLIER, user.dataDir)]);
    system = await user.start();
  }, INSTALL_TIMEOUT_MS + START_TIMEOUT_MS);
  afterAll(() => user.remove());

  const readPosition = async (): Promise<unknown> => {
    const answer = await user.paste(system.commands[1]);
    const { positions } = JSON.parse(answer) as { positions: readonly { quantity: string }[] };
    return positions[0]?.quantity;
  };

  test(`has what it needs from ${source}, and nothing for its developers`, () => {
    const packages = readdirSync(join(user.path, 'node_modules'));
    expect(packages).toContain('tekil');
    expect(packages.filter((name) => ['jest', 'typescript', 'vite'].includes(name))).toEqual([]);
    const folder = join(user.path, 'node_modules', 'tekil');
    const { exports } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8')) as { exports: object };
    const entries = JSON.stringify(exports).match(/\.\/[^"]+\.\w+/g) ?? [];
    expect(entries).toContain('./dist/client/tekil.mjs');
    expect(entries.filter((file) => !existsSync(join(folder, file)))).toEqual([]);
    expect(system.output.includes('downloading Temporal from conda-forge')).toBe(isNewMachine);
    expect(existsSync(join(user.path, '.tekil'))).toBe(isNewMachine);
  });

  test('says which version runs', async () => {
    expect((await user.run('npx', 'tekil', '--version')).trim()).toBe(VERSION);
    const { adminUrl } = readRunningSystem(user.dataDir)!.services['order-api'];
    expect(await (await fetch(`${adminUrl}/readyz`)).json()).toMatchObject({ version: VERSION });
  });

  test('prints commands that work as they are', async () => {
    const answer = await user.paste(system.commands[0]);
    expect(answer).toMatch(/^HTTP\/1\.1 201 /);
    expect(answer).not.toMatch(/^Idempotency-Replayed/im);
    const retry = await user.paste(system.commands[0]);
    expect(retry).toMatch(/^HTTP\/1\.1 201 /);
    expect(retry).toMatch(/^Idempotency-Replayed: true\r$/m);
    expect(bodyOf(retry)).toBe(bodyOf(answer));
    await waitFor('the position', async () => (await readPosition()) === '10');
  });

  test('prints the address of the simulated venue and the manual, and works in a subfolder', async () => {
    expect((await fetch(/Venue +(\S+)/.exec(system.output)![1]!)).status).toBe(200);
    const reference = await fetch(/Reference +(\S+)/.exec(system.output)![1]!);
    expect(await reference.text()).toContain('API reference');
    const { files, broken } = await followLinks(/Manual +(.+)/.exec(system.output)![1]!);
    expect(broken).toEqual([]);
    expect(files).toBeGreaterThan(documentationPages().length);
    expect(await user.paste('mkdir sub && cd sub && npx tekil positions list')).toContain(
      'demo  EURUSD  10 at',
    );
  });

  test('runs the program in the README, whose order is filled', async () => {
    writeFileSync(join(user.path, 'order.mjs'), exampleProgram());
    const { apiUrl, apiKeyFile } = readRunningSystem(user.dataDir)!;
    const settings = [`TEKIL_URL=${apiUrl}`, `TEKIL_API_KEY=${readFileSync(apiKeyFile, 'utf8').trim()}`];
    const output = await user.run('env', ...settings, 'node', 'order.mjs');
    expect(output).toContain('FILL');
    expect(output).toContain('EURUSD 20');
  });

  test('has the data of an earlier release', async () => {
    const { apiUrl } = readRunningSystem(user.dataDir)!;
    const order = requestsOf(EARLIER).find(({ path }) => path === '/v1/orders')!;
    const response = await fetch(`${apiUrl}${order.path}`, {
      method: order.method,
      headers: {
        authorization: `Bearer ${keysOf(EARLIER)[order.key]}`,
        'content-type': 'application/json',
      },
      body: JSON.stringify(order.body),
    });
    expect([response.status, await response.text()]).toEqual([order.status, order.answer]);
  });

  test('shows the demo, while no other start can use the same data', async () => {
    const refused = expect(claimDataDirectory(user.dataDir)).rejects.toThrow('already running here');
    expect(await user.paste('npx tekil demo')).toMatch(
      /A retry still gets the first answer.*It is booked once/s,
    );
    await refused;
  });

  describe('in a second terminal', () => {
    const tutorial = tutorialCommands('docs/tutorial.md');
    const endOfDay = tutorial.findIndex(({ text }) => text.includes('/v1/profits'));
    const [pause = '', restart = ''] = codeBlocks()
      .find(({ info }) => info === 'sh restart')!
      .text.split('\n');
    let terminal: TutorialTerminal;
    beforeAll(async () => {
      terminal = new TutorialTerminal(shell, user.path, user.environment, system.output);
      writeFileSync(join(user.path, 'eurusd.csv'), NEW_EURUSD);
      await terminal.run('tekil instruments import eurusd.csv --restate');
      await terminal.run('tekil trading set --symbol USDJPY --state ACTIVE --reason "as in a new folder"');
      await terminal.run('tekil plan set retail --margin USD --reason "as in a new folder"');
    });
    afterAll(() => {
      terminal.close();
    });

    test('prints what the tutorial and the pages about orders and groups show', async () => {
      const orders = ['docs/orders.md', 'docs/order-groups.md'].flatMap(tutorialCommands);
      expect(Math.min(endOfDay, orders.length)).toBeGreaterThan(0);
      await terminal.follow([...tutorial.slice(0, endOfDay), ...orders]);
    });

    test('closes an account out and sets a price as the pages about margin and prices show', async () => {
      const commands = ['docs/margin.md', 'docs/prices.md'].flatMap(tutorialCommands);
      expect(commands.length).toBeGreaterThan(0);
      await terminal.run('TUTORIAL_KEY=$KEY');
      try {
        await terminal.follow(commands);
      } finally {
        await terminal.run('KEY=$TUTORIAL_KEY');
      }
    });

    // The tutorial pauses for a minute, so the other pages use that time.
    test('runs the commands of all other pages', async () => {
      const [faults] = await Promise.all([
        runDocumentedCommands(readRunningSystem(user.dataDir)!, user.path),
        terminal.run(pause),
      ]);
      expect(faults).toEqual([]);
    });

    test(
      "closes the tutorial's day after a start with another end of the day",
      async () => {
        signalGroup(system.child, 'SIGINT');
        await system.exitCode;
        system = await user.start(restart);
        const profits = await terminal.run(tutorial[endOfDay]!.text);
        await terminal.run(`DAY=${/"day":"([\d-]+)"/.exec(profits)?.[1]}`);
        await terminal.follow(tutorial.slice(endOfDay));
      },
      START_TIMEOUT_MS,
    );

    test('takes on a retail client as the page about plans shows', async () => {
      const commands = tutorialCommands('docs/plans.md');
      expect(commands.length).toBeGreaterThan(0);
      await terminal.follow(commands);
      await terminal.run('tekil plan default none --reason done');
    });

    test('runs the example backend as its page shows', async () => {
      const commands = tutorialCommands('docs/backend.md');
      expect(commands.length).toBeGreaterThan(0);
      await terminal.run(
        'mkdir -p docs/examples && cp node_modules/tekil/docs/examples/backend.mjs docs/examples',
      );
      await terminal.follow(commands);
    });
  });

  test(
    'was killed, and the next start continues with the same data and addresses, without a download',
    async () => {
      const before = readRunningSystem(user.dataDir)!;
      const position = await readPosition();
      process.kill(before.pid, 'SIGKILL');
      await system.exitCode;
      const orphans = user.runningPrograms();
      expect(orphans).toHaveLength(SERVICE_NAMES.length + SERVERS);

      const [, positions] = system.commands;
      system = source === 'a packed file' ? await user.startCheckout() : await user.start();
      expect(orphans.filter(isRunning)).toEqual([]);
      expect(system.output).not.toContain('downloading');
      expect(readRunningSystem(user.dataDir)?.apiUrl).toBe(before.apiUrl);
      expect(system.commands[1]).toBe(positions);
      expect(await readPosition()).toBe(position);
    },
    START_TIMEOUT_MS,
  );

  test('prints the addresses of Temporal and Kafka, and takes orders of the demo account from Temporal', async () => {
    expect(/^ +Kafka +(\S+)$/m.exec(system.output)?.[1]).toBe(readRunningSystem(user.dataDir)!.kafkaBrokers);
    const { client, close } = await temporalClient(/^ +Temporal +(\S+)$/m.exec(system.output)![1]);
    // A late order leaves the position as it is.
    const submission = await startOrder(client, anInput({ notAfter: '2020-01-01T00:00:00Z' }));
    const result = await submission.result();
    await close();
    expect(result).toMatchObject({
      status: 409,
      body: { code: 'EXPIRED' },
    });
  });

  test('stops everything on Ctrl-C', async () => {
    const programs = user.runningPrograms();
    signalGroup(system.child, 'SIGINT');
    // npx passes the signal on and then ends with it, too.
    expect([0, null]).toContain(await system.exitCode);
    expect(programs.filter(isRunning)).toEqual([]);
    expect(readRunningSystem(user.dataDir)).toBeUndefined();
  });
}
