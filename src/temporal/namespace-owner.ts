/** A paused schedule names the installation that has the namespace. A hosted service lets no client write the namespace's own data. */
import { ScheduleAlreadyRunning, ScheduleNotFoundError, type Client } from '@temporalio/client';
import { markOf, parseMark, type Installation } from '../domain/installation-mark';

const RPC_TIMEOUT_MS = 10_000;
const NOTE = 'Never runs. It tells "tekil bootstrap" which installation has this namespace';

/** @param prefix that of the installation's schedules */
export async function findNamespaceOwner(client: Client, prefix: string): Promise<Installation | undefined> {
  try {
    const { action } = await withDeadline(client, () => handleOf(client, prefix).describe());
    return parseMark(action.workflowId);
  } catch (error) {
    if (error instanceof ScheduleNotFoundError) return undefined;
    throw error;
  }
}

/** Makes an installation the owner of the namespace, in the place of any other. */
export async function markNamespace(client: Client, prefix: string, own: Installation): Promise<void> {
  const owner = await findNamespaceOwner(client, prefix);
  if (owner?.id === own.id) return;
  const handle = handleOf(client, prefix);
  if (owner !== undefined) await withDeadline(client, () => handle.delete());
  await withDeadline(client, () =>
    client.schedule.create({
      scheduleId: handle.scheduleId,
      spec: {},
      state: { paused: true, note: NOTE },
      action: { type: 'startWorkflow', workflowId: markOf(own), workflowType: 'none', taskQueue: 'none' },
    }),
  ).catch((error: unknown) => {
    if (!(error instanceof ScheduleAlreadyRunning)) throw error;
  });
}

function handleOf(client: Client, prefix: string) {
  return client.schedule.getHandle(`${prefix}installation`);
}

function withDeadline<T>(client: Client, call: () => Promise<T>): Promise<T> {
  return client.withDeadline(Date.now() + RPC_TIMEOUT_MS, call);
}
