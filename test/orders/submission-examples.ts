import { execFile, spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { provide } from '../../src/dev/programs/program';
import { packageRoot } from '../../src/platform/package-root';
import { freeTestPort } from '../support/ports';
import { pythonSdk } from '../support/programs/python-sdk';
import { waitFor } from '../support/wait-for';
import { ACCOUNT, anInput, type SubmissionSystem } from './submission-system';

const TIMEOUT_MS = 240_000;
/** What the examples need beside Tekil. */
const PACKAGES = ['@temporalio/client', '@temporalio/worker', '@temporalio/workflow', 'big.js', 'kafkajs'];
const ROTATION = { accountId: ACCOUNT, sell: 'EURUSD', quantity: '1000', buy: 'GBPUSD', limitPrice: '1.3' };
/** 1,000 at 1.08 buy 830 at 1.3. */
const ROTATED = { sold: '1000', bought: '830' };

/** A user's project outside the checkout, with the packed client and its examples. */
export class ExampleProject {
  readonly path = mkdtempSync(join(tmpdir(), 'tekil-examples-'));
  env: NodeJS.ProcessEnv = process.env;
  readonly #children: ChildProcess[] = [];

  /** @param sdkVersion of Temporal's packages, if not Tekil's own */
  async install(sdkVersion?: string): Promise<void> {
    const { dependencies } = JSON.parse(readFileSync(join(packageRoot(), 'package.json'), 'utf8')) as {
      dependencies: Record<string, string>;
    };
    writeFileSync(join(this.path, 'package.json'), '{}');
    const file = await this.run('node', [join(packageRoot(), 'scripts', 'pack-client.mjs'), this.path]);
    const quietly = ['--no-audit', '--no-fund', '--prefer-offline', '--ignore-scripts', '--loglevel=error'];
    const packages = PACKAGES.map(
      (name) => `${name}@${(name.startsWith('@temporalio') ? sdkVersion : undefined) ?? dependencies[name]}`,
    );
    // Otherwise npm gives each package of an older SDK its own copy, and its worker doesn't start.
    if (sdkVersion !== undefined) packages.push(`protobufjs@${dependencies['protobufjs']}`);
    await this.run('npm', ['install', ...quietly, `tekil@file:${file}`, ...packages]);
    cpSync(join(this.path, 'node_modules/tekil/docs/examples/temporal'), this.path, { recursive: true });
  }

  async run(command: string, args: readonly string[], env = {}, input = ''): Promise<string> {
    const options = { cwd: this.path, env: { ...this.env, ...env }, timeout: TIMEOUT_MS };
    const running = promisify(execFile)(command, args, options);
    running.child.stdin?.end(input);
    return (await running).stdout.trim();
  }

  /** Starts a program that doesn't end, and waits until it has printed the text. */
  async serve(file: string, ready: string, env = {}): Promise<ChildProcess> {
    const child = spawn('node', [file], { cwd: this.path, env: { ...this.env, ...env } });
    this.#children.push(child);
    let output = '';
    for (const stream of [child.stdout, child.stderr])
      stream.on('data', (chunk) => (output += String(chunk)));
    await waitFor(`${file} to start`, () => output.includes(ready) || child.exitCode !== null);
    if (child.exitCode !== null) throw new Error(output);
    return child;
  }

  remove(): void {
    for (const child of this.#children) child.kill('SIGKILL');
    rmSync(this.path, { recursive: true, force: true });
  }
}

/** Tests the examples of docs/temporal.md. */
export function testExamples(
  setup: () => { tekil: SubmissionSystem; project: ExampleProject },
  outageMs: number,
): void {
  let tekil: SubmissionSystem;
  let project: ExampleProject;
  let worker: ChildProcess;
  const startWorker = () => project.serve('worker.mjs', 'RUNNING');
  beforeAll(async () => {
    ({ tekil, project } = setup());
    const { TEMPORAL_ADDRESS, KAFKA_BROKERS, KAFKA_TOPIC_PREFIX } = tekil.system.env;
    project.env = { ...process.env, TEMPORAL_ADDRESS, KAFKA_BROKERS, KAFKA_TOPIC_PREFIX };
    worker = await startWorker();
  });

  const rotate = (workflowId: string) =>
    tekil.client.workflow.start('rotate', { workflowId, taskQueue: 'my-strategies', args: [ROTATION] });
  /** Waits until the venue has a leg, and returns its id. */
  const legAtVenue = (workflowId: string, leg: string): Promise<string> =>
    waitFor(`${leg} of ${workflowId}`, () =>
      tekil.system.venue
        .newOrders()
        .map(({ clientOrderId }) => clientOrderId)
        .find((id) => id.startsWith(`${workflowId}:${leg}-`)),
    );
  const fillLeg = async (workflowId: string, leg: string) => tekil.fill(await legAtVenue(workflowId, leg));
  /** Fills what is left, and judges by the venue's ledger. */
  const expectRotated = async (workflowId: string): Promise<void> => {
    await fillLeg(workflowId, 'sell');
    await fillLeg(workflowId, 'buy');
    expect(await tekil.client.workflow.getHandle(workflowId).result()).toEqual(ROTATED);
    expect(tekil.ledger(`${workflowId}:`)).toEqual([
      expect.stringMatching(/^sell-\d #1 sell 1000 EURUSD$/),
      expect.stringMatching(/^buy-\d #1 buy 830 GBPUSD$/),
    ]);
  };
  /** Starts a rotation for each step that it can have reached, and leaves it there. */
  const rotateUpToEachStep = async (name: string): Promise<[selling: string, buying: string]> => {
    const [selling, buying] = [`${name}-selling`, `${name}-buying`];
    await Promise.all([rotate(selling), rotate(buying), fillLeg(buying, 'sell')]);
    await Promise.all([legAtVenue(selling, 'sell'), legAtVenue(buying, 'buy')]);
    return [selling, buying];
  };

  test("need none of the servers' packages, and have types and the codec", async () => {
    const installed = readdirSync(join(project.path, 'node_modules'));
    expect(installed.filter((name) => ['pg', 'express', 'pino'].includes(name))).toEqual([]);
    writeFileSync(
      join(project.path, 'typed.mts'),
      `import { Client } from '@temporalio/client';
       import * as workflow from '@temporalio/workflow';
       import { startOrder, submitOrder } from 'tekil/temporal';
       import { createEncryptionCodec } from 'tekil/temporal-codec';
       const order = { accountId: 'a', symbol: 'S', side: 'buy', quantity: '1', type: 'market', timeInForce: 'day' } as const;
       const client = new Client({ dataConverter: { payloadCodecs: [createEncryptionCodec('keys')] } });
       const result = await (await startOrder(client, { ...order, clientOrderId: 'c' })).result();
       export const text: string = result.status === 201 ? result.body.acceptedAt : result.body.code;
       // @ts-expect-error quantities are text
       await submitOrder(workflow, 'step', { ...order, quantity: 1 });`,
    );
    const compiler = join(packageRoot(), 'node_modules', 'typescript-7', 'bin', 'tsc');
    const options = ['--noEmit', '--strict', '--skipLibCheck', '--module', 'nodenext'];
    expect(await project.run('node', [compiler, ...options, 'typed.mts', 'buy-with-stop.ts'])).toBe('');
    expect(
      await project.run('node', ['-p', 'typeof require("tekil/temporal-codec").createEncryptionCodec']),
    ).toBe('function');
  });

  test("an order API of one's own trades once, and passes on what is wrong", async () => {
    const port = await freeTestPort();
    await project.serve('order-api.mjs', 'listening', { PORT: String(port) });
    const post = (id: string, quantity: unknown) =>
      waitFor('a final answer', async () => {
        const body = JSON.stringify({ symbol: 'EURUSD', side: 'buy', quantity });
        const response = await fetch(`http://127.0.0.1:${port}/orders/${id}`, { method: 'POST', body });
        return response.status !== 202 && { status: response.status, body: await response.json() };
      });
    const first = await post('own-1', '10');
    expect(first).toMatchObject({ status: 201, body: { clientOrderId: 'own-1' } });
    expect(await post('own-1', '10')).toEqual(first);
    expect(await post('own-1', '11')).toMatchObject({ status: 422, body: { fields: ['quantity'] } });
    expect(await post('own-2', 10)).toMatchObject({ status: 400, body: { errors: [{ field: 'quantity' }] } });
    await tekil.fill('own-1');
    expect(tekil.ledger('own-')).toEqual(['1 #1 buy 10 EURUSD']);
  });

  test('Python places an order, and the fill bridge fills it once', async () => {
    const printed = project.run('python3', ['submit_order.py', 'python-1'], {
      PYTHONPATH: await provide(pythonSdk),
    });
    await Promise.race([printed, tekil.system.venue.awaitCommand('python-1', 'NEW_ORDER')]);
    const trade = { account: ACCOUNT, order: 'python-1', symbol: 'EURUSD', side: 'buy', price: '1.08' };
    const time = new Date().toISOString();
    const lines = ['T-1', 'T-1', 'T-2'].map((id) =>
      JSON.stringify({ ...trade, id, quantity: id === 'T-1' ? '6' : '4', time }),
    );
    await project.run('node', ['fill-bridge.mjs'], {}, lines.join('\n'));
    expect(await printed).toBe('FILLED 10');
  });

  test('the workflow sells one symbol and buys another, and the timeline names it', async () => {
    const [printed] = await Promise.all([
      project.run('node', ['rotate.mjs', 'plain']),
      expectRotated('plain'),
    ]);
    expect(printed).toBe('sold 1000 EURUSD, bought 830 GBPUSD');
    const { json } = await tekil.http.request('GET', `/v1/orders/${await legAtVenue('plain', 'buy')}/events`);
    expect((json['events'] as unknown[])[0]).toMatchObject({
      type: 'ACCEPTED',
      detail: { workflowId: 'plain' },
    });
  });

  test('the workflow trades each leg once if it is reset at any step, or after its end', async () => {
    const open = await rotateUpToEachStep('reset');
    await Promise.all([...open, 'plain'].map((workflowId) => tekil.resetToFirstTask(workflowId)));
    // The new runs find the children of the old ones still running.
    for (const workflowId of open) {
      await waitFor('a second child', async () => {
        const { raw } = await tekil.client.workflow.getHandle(workflowId).describe();
        return raw.pendingChildren?.some((child) => child.workflowId?.endsWith(':2'));
      });
    }
    await Promise.all([...open, 'plain'].map(expectRotated));
  });

  test('cancelling the workflow cancels its open leg', async () => {
    const run = await rotate('cancelled');
    const leg = await legAtVenue('cancelled', 'sell');
    await run.cancel();
    await tekil.confirmCancel(leg);
    await expect(run.result()).rejects.toMatchObject({ cause: { message: 'sell: CANCELLED' } });
    expect(tekil.ledger('cancelled:')).toHaveLength(1);
  });

  test('the workflow trades each leg once if its worker is killed after any step', async () => {
    const [waiting, [selling, buying]] = await Promise.all([
      rotateUpToEachStep('killed'),
      rotateUpToEachStep('filled'),
    ]);
    worker.kill('SIGKILL');
    await once(worker, 'exit');
    await Promise.all([fillLeg(selling, 'sell'), fillLeg(buying, 'buy'), rotate('unstarted')]);
    worker = await startWorker();
    await Promise.all([...waiting, selling, buying, 'unstarted'].map(expectRotated));
  });

  test(`the workflow trades each leg once if Tekil is down for ${outageMs / 1_000} s, and nothing stale is sent`, async () => {
    const [selling, buying] = await rotateUpToEachStep('down');
    await Promise.all([...tekil.processes.values()].map((each) => each.kill()));
    const stale = await tekil.start(
      anInput({ clientOrderId: 'never-1', notAfter: new Date(Date.now() + outageMs / 2).toISOString() }),
    );
    const withdrawn = await tekil.start(anInput({ clientOrderId: 'never-2', waitUntil: 'ended' }));
    await Promise.all([
      withdrawn.cancel(),
      fillLeg(selling, 'sell'),
      fillLeg(buying, 'buy'),
      rotate('meanwhile'),
    ]);
    await sleep(outageMs);
    await tekil.startTekil();
    await Promise.all([selling, buying, 'meanwhile'].map(expectRotated));
    for (const run of [stale, withdrawn])
      expect(await run.result()).toMatchObject({ status: 409, body: { code: 'EXPIRED' } });
    expect(tekil.ledger('never-')).toEqual([]);
  });
}
