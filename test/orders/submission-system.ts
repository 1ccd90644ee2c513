import { randomUUID } from 'node:crypto';
import type { WorkflowHandle } from '@temporalio/client';
import type { SubmitOrderInput } from '../../src/client/temporal';
import type { VenueCommand } from '../../src/contracts/venue-command';
import { anAcknowledgement, anEvent } from '../support/execution-events';
import { startOwnServer, type OwnServer } from '../support/own-server';
import type { ServiceProcess } from '../support/service-process';
import { startSystem, SYMBOL, type ServiceName } from '../support/system';
import { startTcpRelay, type TcpRelay } from '../support/tcp-relay';
import { temporalClient } from '../support/temporal-client';
import { withinLimit } from '../torture/venue/market';

export const ACCOUNT = 'demo';
export const TASK_QUEUE = 'tekil-submissions';
const SERVICES = [
  'quote-health',
  'order-api',
  'order-worker',
  'fill-bridge',
] as const satisfies ServiceName[];

export type SubmissionSystem = Awaited<ReturnType<typeof startSubmissionSystem>>;

/**
 * Tekil with a Temporal server of its own, so that the task queue has its documented name. The test is the venue.
 * @param given a server that is running at TEMPORAL_ADDRESS already, and stops with the system
 */
export async function startSubmissionSystem(temporalSettings = {}, given?: Pick<OwnServer, 'stop'>) {
  const server = given ?? (await startOwnServer('temporal', temporalSettings));
  const operator = await temporalClient();
  const database: TcpRelay = await startTcpRelay(Number(new URL(process.env['DATABASE_URL']!).port));
  const system = await startSystem({
    services: [],
    env: { TEMPORAL_SUBMISSION_ACCOUNTS: `${ACCOUNT},other`, ORDER_SEND_WINDOW_MS: '120000' },
    symbols: { [SYMBOL]: 1.08, GBPUSD: 1.27 },
    through: (url) => Object.assign(new URL(url), { port: String(database.port) }).href,
  });
  const processes = new Map<ServiceName, ServiceProcess>();
  const startTekil = async (): Promise<void> => {
    await Promise.all(SERVICES.map(async (name) => processes.set(name, await system.start(name))));
    await system.awaitGate('open');
  };
  const stop = async (): Promise<void> => {
    await system.stop();
    await Promise.all([operator.close(), database.stop()]);
    await server.stop();
  };
  await startTekil().catch(async (error: unknown) => {
    await stop();
    throw error;
  });
  const { venue } = system;
  const reportOf = ({ accountId, clientOrderId, symbol, side }: VenueCommand, type: string) => ({
    ...{ accountId, clientOrderId, symbol, side },
    executionId: `${type}-${clientOrderId}`,
  });
  return {
    ...operator,
    system,
    database,
    processes,
    startTekil,
    stop,
    http: await system.client(ACCOUNT),
    /** Starts a public workflow without the helpers, as a client in another language does. */
    start: (input: unknown, type = 'submitOrder', taskQueue = TASK_QUEUE): Promise<WorkflowHandle> =>
      operator.client.workflow.start(type, {
        taskQueue,
        workflowId: `caller-${randomUUID()}`,
        args: [input],
      }),
    /** The venue's ledger: the orders whose ids begin like this. Like every adapter, it drops a command that it has seen. */
    ledger: (prefix: string): string[] => [
      ...new Set(
        venue
          .newOrders()
          .filter(({ clientOrderId }) => clientOrderId.startsWith(prefix))
          .map(({ clientOrderId, attempt, side, quantity, symbol }) =>
            [clientOrderId.slice(prefix.length), `#${attempt}`, side, quantity, symbol].join(' ').trim(),
          ),
      ),
    ],
    /** Waits until the venue has the order, and fills it. */
    async fill(clientOrderId: string): Promise<void> {
      const order = await venue.awaitCommand(clientOrderId, 'NEW_ORDER');
      await venue.report(
        anEvent({ ...reportOf(order, 'FILL'), quantity: order.quantity, price: withinLimit(order, '1.08') }),
      );
    },
    /** Waits until the venue has the cancel, and confirms it. */
    async confirmCancel(clientOrderId: string, cumulativeQuantity = '0'): Promise<void> {
      const cancel = await venue.awaitCommand(clientOrderId, 'CANCEL');
      await venue.report(
        anAcknowledgement({ ...reportOf(cancel, 'END'), type: 'CANCELLED', cumulativeQuantity }),
      );
    },
  };
}

export function anInput(change: Partial<SubmitOrderInput> = {}): SubmitOrderInput {
  const terms = { symbol: SYMBOL, side: 'buy', quantity: '10', type: 'market', timeInForce: 'gtc' } as const;
  return { accountId: ACCOUNT, clientOrderId: randomUUID(), ...terms, ...change };
}
