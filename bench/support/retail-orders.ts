import type { OrderKey } from '../../src/domain/order';
import { anInstrument } from '../../test/money/funded-account';
import { TESTER } from '../../test/support/author';
import { RATE, runRounds, steadyRound, type Round, type Work } from './cases';
import { atRate, load, percentile } from './measurements';
import { filledOrders } from './order-lives';
import { latenciesOf, measureLatency } from './order-loads';
import { functionsOf } from './own-functions';
import { openRetailClients, WARM_UP_CLIENTS, type RetailClients } from './retail-clients';
import type { Rig } from './rig';

export type BrokerOptions = Readonly<Record<'rounds' | 'seconds' | 'warmUp' | 'groups', number>>;

interface Broker {
  readonly rig: Rig;
  readonly clients: RetailClients;
  readonly work: Work;
}

/** Compares the orders of retail clients with plain ones: at their highest rates, and then both at half the lower one. */
export async function compareRetail(builds: readonly [Rig, ...Rig[]], options: BrokerOptions): Promise<void> {
  const [tekil] = builds;
  const durationMs = options.seconds * 1_000;
  const brokers: Broker[] = [];
  for (const rig of builds) brokers.push(await openBroker(rig, options));
  const compare = (
    title: string,
    ofRetail: (broker: Broker) => Promise<Round>,
    ofPlain: () => Promise<Round>,
  ) => {
    const cases = brokers.map((broker) => ({
      name: `retail, ${broker.rig.id}`,
      run: () => ofRetail(broker),
    }));
    return runRounds(title, [...cases, { name: 'plain', run: ofPlain }], options.rounds);
  };
  const measured = await compare(
    'filled orders',
    ({ work }) => steadyRound(work, durationMs),
    async () => steadyRound(await filledOrders(tekil), durationMs),
  );
  const rates = measured.map((rounds) => rounds.map((round) => round[RATE] ?? 0));
  const perSecond = Math.min(...rates.map((each) => percentile(each, 0.5))) / 2;
  await compare(
    'at half the lower rate',
    ({ rig, clients }) => retailLatency(rig, clients, perSecond, durationMs),
    () => measureLatency(tekil, perSecond, durationMs),
  );
}

export async function openBroker(rig: Rig, options: BrokerOptions): Promise<Broker> {
  // Once there are instruments, plain orders need one, too.
  await functionsOf(rig).importInstruments(
    rig.pool,
    [anInstrument('EURUSD', { baseCurrency: 'EUR', tickSize: '0.00001' })],
    TESTER,
  );
  const clients = await openRetailClients(rig, options.groups);
  const work = await retailOrders(rig, clients);
  await load(WARM_UP_CLIENTS, options.warmUp, work.call);
  await work.finish();
  return { rig, clients, work };
}

export async function retailOrders(rig: Rig, clients: RetailClients): Promise<Required<Work>> {
  const { processes } = await filledOrders(rig);
  const orders: OrderKey[] = [];
  return {
    processes,
    call: async (index) => orders.push(await clients.submit(index)),
    finish: () => clients.waitForFills(orders.splice(0)),
  };
}

async function retailLatency(
  rig: Rig,
  clients: RetailClients,
  perSecond: number,
  durationMs: number,
): Promise<Round> {
  const sent = await atRate(perSecond, durationMs, async (dueMs, index) => ({
    ...(await clients.submit(index)),
    dueMs,
    answeredMs: Date.now(),
  }));
  await clients.waitForFills(sent);
  return latenciesOf(rig, perSecond, sent);
}
