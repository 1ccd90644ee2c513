import { ProductionMachine, STEP_TIMEOUT_MS } from '../installation/production-machine';
import { COMMANDS, commandWith, SETTINGS } from '../installation/production-page';
import { FILL_AND_STOP } from '../installation/scripted-broker';
import { describeWith } from '../support/outside';
import { waitFor } from '../support/wait-for';

/**
 * Leaves out each command, process and setting of docs/production.md in turn. Something must then say what is missing, and nothing
 * may reach the venue. One installation serves all cases: each makes up for its step afterwards.
 */

jest.setTimeout(2 * STEP_TIMEOUT_MS);

const RUN = commandWith('tekil run');
const PROCESSES = /tekil run (.*?) >/.exec(RUN)![1]!.split(' ');
const AWAIT_STATUS = commandWith('status --wait');
const ORDER = commandWith('curl');
/** These are the goal, or only look at it. */
const NO_PRECONDITIONS = [AWAIT_STATUS, ORDER, COMMANDS.at(-1)!];

let machine: ProductionMachine;
const leftOut = new Set(NO_PRECONDITIONS);

const run = (command: string): Promise<string> => machine.run(machine.own(command));

/** Returns the command with this text, and counts it as tried. */
function leaveOut(text: string): string {
  leftOut.add(commandWith(text));
  return commandWith(text);
}

async function expectRefusal(command: string, reason: RegExp): Promise<void> {
  const { code, output } = await machine.attempt(machine.own(command));
  expect(output).toMatch(reason);
  expect(code).not.toBe(0);
}

/** Waits until a line that keeps the status from 0 has this text. */
async function expectFinding(text: string): Promise<void> {
  await waitFor(`the status to name ${text}`, async () => {
    await expectRefusal('npx tekil status', new RegExp(`^(FAILED|UNSAFE|tekil:) .*${text}`, 'm'));
    return true;
  });
}

async function without(setting: string, check: () => Promise<void>): Promise<void> {
  leftOut.add(setting);
  await machine.run(`unset ${setting}`);
  try {
    await check();
  } finally {
    await run(commandWith('export'));
  }
}

const start = (name: string): Promise<string> =>
  machine.run(`node_modules/.bin/tekil run ${name} >> ${name}.log 2>&1 & echo $! > ${name}.pid`);
const stop = (name: string): Promise<string> => machine.run(`kill $(< ${name}.pid); wait $(< ${name}.pid)`);

// Each test continues where the last one stopped.
describeWith('curl')('an operator who follows docs/production.md', () => {
  beforeAll(async () => {
    machine = new ProductionMachine();
    // It leads to this machine, but the status wants TLS for it.
    await machine.prepare('0.0.0.0');
  });
  afterAll(() => machine.remove());

  test('gets no program without unpacking and installing it', async () => {
    await expectRefusal(commandWith('npm ci'), /package-lock\.json/);
    await run(leaveOut('tar '));
    // With npx, a missing program would be looked up in the registry.
    await expectRefusal('node_modules/.bin/tekil status', /node_modules\/\.bin\/tekil: No such file/);
    await run(leaveOut('npm ci'));
  });

  test('cannot bootstrap without the settings, or without the file of the sessions', async () => {
    await expectRefusal(commandWith('bootstrap'), /DATABASE_URL: not set/);
    await run(leaveOut('export'));
    await expectRefusal(commandWith('bootstrap'), /FIX_SETTINGS_FILE: .*fix\.json/);
    await run(leaveOut('cat > fix.json'));
  });

  test.each(['DATABASE_OWNER_URL', 'DATABASE_URL', 'KAFKA_BROKERS', 'TEMPORAL_ADDRESS', 'FIX_USERNAME'])(
    'cannot bootstrap without %s',
    (setting) => without(setting, () => expectRefusal(commandWith('bootstrap'), new RegExp(`\\b${setting}`))),
  );

  test('is sent to the bootstrap', async () => {
    await expectRefusal(commandWith('instruments import'), /tekil bootstrap/);
    await expectFinding('tekil bootstrap');
  });

  test('cannot start the adapter without VENUE_DATABASE_URL', async () => {
    await without('VENUE_DATABASE_URL', async () => {
      await run(leaveOut('bootstrap'));
      await expectRefusal('node_modules/.bin/tekil run fix-adapter', /VENUE_DATABASE_URL/);
    });
    await run(commandWith('bootstrap'));
  });

  test('is sent to the instruments, the plan and the default plan', async () => {
    await expectFinding('tekil instruments import');
    await run(leaveOut('instruments import'));
    await expectRefusal(commandWith('plan default'), /must be one of the plans: unchecked/);
    await expectFinding('tekil plan set');
    await run(leaveOut('plan set'));
    await expectFinding('tekil plan default');
    await run(leaveOut('plan default'));
    expect((await machine.attempt('npx tekil status')).output).toMatch(/^note +days .*statement auto-close/m);
    await run(leaveOut('auto-close'));
  });

  test('is sent to the processes', async () => {
    leaveOut('tekil run');
    await expectFinding('tekil run');
    for (const name of PROCESSES) await start(name);
    await run(AWAIT_STATUS);
  });

  test.each(PROCESSES)('is told that %s is missing', async (name) => {
    await stop(name);
    try {
      await expectFinding(name.replace('-', '[-_]'));
    } finally {
      await start(name);
    }
    await run(AWAIT_STATUS);
  });

  test.each(['KAFKA_TLS', 'TEMPORAL_TLS'])('is told to decide on %s', (setting) =>
    without(setting, () => expectFinding(setting)),
  );

  test('gets no session without FIX_SETTINGS_FILE or FIX_PASSWORD', async () => {
    await stop('fix-adapter');
    await without('FIX_SETTINGS_FILE', () =>
      expectRefusal('node_modules/.bin/tekil run fix-adapter', /FIX_SETTINGS_FILE: not set/),
    );
    await without('FIX_PASSWORD', async () => {
      await start('fix-adapter');
      await expectFinding('the FIX line is down');
      await stop('fix-adapter');
    });
    await start('fix-adapter');
    await run(AWAIT_STATUS);
  });

  test('cannot trade without a key, or without a deposit', async () => {
    await expectRefusal(ORDER, /API key/);
    await run(leaveOut('api-key create'));
    await expectRefusal(ORDER.replace('"first"', '"unfunded"'), /INSUFFICIENT_FUNDS/);
    await run(leaveOut('tekil transfer'));
  });

  test('has left out everything once, and the venue has got only the order after the last step', async () => {
    expect([...COMMANDS, ...SETTINGS].filter((each) => !leftOut.has(each))).toEqual([]);
    expect(machine.broker.ledger()).toEqual([]);
    await run(ORDER);
    await waitFor('the stop', () => machine.broker.ledger().length > 1);
    expect(machine.broker.ledger()).toEqual(FILL_AND_STOP);
  });
});
