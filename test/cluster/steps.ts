import { setTimeout as sleep } from 'node:timers/promises';
import { packageRoot } from '../../src/platform/package-root';
import { canStillRun } from '../releases/stored';
import { PROCESSES, type Installation, type ProcessName } from './installation';
import { BROKER_IDS } from './kafka-cluster';
import { signalFamily } from './signal-family';
import { buildRelease, PREVIOUS_RELEASE, runTekilOf } from './versions';

type How = 'freeze' | 'kill';
type Repair = () => Promise<void>;

/** Causes a fault, and resolves when the servers have done their part. The member stays lost until the result is called. */
type Fault = (installation: Installation, onBrokerLost: (id: number) => void) => Promise<Repair>;
/** `prepare` runs before the clock starts. */
type Step = Fault & { readonly prepare?: (installation: Installation) => Promise<void> };

/** False if a migration stops the processes of the previous release. Nobody can go back to it then. */
const CAN_ROLL = canStillRun(PREVIOUS_RELEASE.version);

/** The time that a failover manager is assumed to need to notice the loss of a database server. */
const DETECTION_MS = 5_000;
/** Longer than the load balancer needs to find a process ready again. */
const ROLL_PAUSE_MS = 2_500;

function loseBroker(how: How, chosen?: number): Step {
  return async ({ kafka }, onBrokerLost) => {
    const id = chosen ?? (await kafka.coordinator());
    const repair = kafka.lose(id, how);
    onBrokerLost(id);
    await kafka.awaitFailover(id);
    return repair;
  };
}

function loseDatabase(how: How, role: 'primary' | 'standby'): Step {
  return async ({ postgres }) => {
    postgres.lose(role, how);
    await sleep(DETECTION_MS);
    await postgres.failOver();
    return () => postgres.addStandby();
  };
}

/** It hits one of each process. Nothing counts as the servers' part: the pause has its bound from the fault on. */
function loseTemporal(how: How): Step {
  const fault: Fault = ({ temporal }) => Promise.resolve(temporal.loseFirst(how));
  return Object.assign(fault, { prepare: ({ balancer }: Installation) => balancer.reconnectTemporal() });
}

function loseProcess(how: How, name: ProcessName): Step {
  return async ({ processes, lifecycle }) => {
    // Workers stay with the quote gate that has answered last, so the second fault hits the other one.
    const pair = how === 'freeze' ? processes[name] : processes[name].toReversed();
    const { pid, supervised } = pair.find(({ isStandby }) => !isStandby)!;
    if (how === 'kill') {
      await supervised.kill();
      return () => supervised.start();
    }
    const signal = signalFamily(pid, how);
    let thawed: Promise<void> | undefined;
    const thaw = () => (thawed ??= Promise.resolve('SIGCONT' as const).then(signal));
    lifecycle.started('freeze', thaw);
    return thaw;
  };
}

/** Replaces one process after the other, a standby first. */
async function roll(
  { processes }: Installation,
  root: string,
  names: readonly ProcessName[],
): Promise<Repair> {
  for (const name of names) {
    for (const instance of processes[name].toSorted((a, b) => Number(b.isStandby) - Number(a.isStandby))) {
      await instance.supervised.stop();
      instance.root = root;
      await instance.supervised.start();
      await sleep(ROLL_PAUSE_MS);
    }
  }
  return () => Promise.resolve();
}

const rollForward: Step = async (installation) => {
  await runTekilOf(packageRoot(), installation.env, 'bootstrap');
  return roll(installation, packageRoot(), PROCESSES);
};

const rollBack: Step = async (installation) => {
  const repair = await roll(installation, await buildRelease(), PROCESSES.toReversed());
  await runTekilOf(packageRoot(), installation.env, 'order', 'repair');
  return repair;
};

/** Stops all processes, migrates, and starts those of this checkout, a standby last. */
const stopAndUpgrade: Step = async ({ processes, env }) => {
  const instances = PROCESSES.flatMap((name) => processes[name]);
  await Promise.all(instances.map(({ supervised }) => supervised.stop()));
  await runTekilOf(packageRoot(), env, 'bootstrap');
  for (const instance of instances) instance.root = packageRoot();
  for (const isStandby of [false, true]) {
    const next = instances.filter((each) => each.isStandby === isStandby);
    await Promise.all(next.map(({ supervised }) => supervised.start()));
  }
  await runTekilOf(packageRoot(), env, 'order', 'repair');
  return () => Promise.resolve();
};

const bothWays = (member: string, step: (how: How) => Step): [string, Step][] =>
  (['freeze', 'kill'] as const).map((how) => [`${how}-${member}`, step(how)]);

/** In the order of a whole run. Freezing each broker in turn hits both the active controller and the group coordinator. */
export const STEPS: ReadonlyMap<string, Step> = new Map<string, Step>([
  ['upgrade', CAN_ROLL ? rollForward : stopAndUpgrade],
  ...BROKER_IDS.map((id): [string, Step] => [`freeze-broker-${id}`, loseBroker('freeze', id)]),
  ['kill-broker', loseBroker('kill')],
  ...bothWays('primary', (how) => loseDatabase(how, 'primary')),
  ['freeze-standby', loseDatabase('freeze', 'standby')],
  ...bothWays('temporal', loseTemporal),
  ...PROCESSES.flatMap((name) => bothWays(name, (how) => loseProcess(how, name))),
  ...(CAN_ROLL ? Object.entries({ 'roll-back': rollBack, 'roll-forward': rollForward }) : []),
]);
