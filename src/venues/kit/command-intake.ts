import { orderWorkflowId } from '../../domain/order';
import { recordTopicWait } from '../../kafka/topic-waits';
import type { Logger } from '../../platform/logger';
import { batchStep } from '../../platform/tracing';
import type { VenueAdapterOptions } from './adapter-options';
import type { ReceivedCommand } from './command-consumer';
import { isLate, type CommandSender } from './command-sender';
import { findCollisions } from './id-collisions';
import type { Progress } from './journal';
import {
  readOwnership,
  readUnconfirmed,
  readWaiting,
  requeueCancels,
  storeCommands,
  type CommandState,
  type IdentifiedCommand,
  type NewCommand,
  type OffsetRange,
  type Ownership,
} from './journal-commands';
import type { Queryable } from './journal-lock';
import { commandId, DEFAULT_ID_FORMAT, orderId, type IdFormat } from './order-ids';
import type { Predecessors } from './predecessors';
import type { ReportWriter } from './report-writer';

interface IntakeParts {
  readonly lock: Queryable;
  readonly sender: CommandSender;
  readonly writer: ReportWriter;
  readonly check: (checks: readonly IdentifiedCommand[]) => void;
  readonly options: Pick<VenueAdapterOptions, 'ids' | 'onReceived'>;
}

/** Only protects the memory: a cancel that is still in Kafka can't go ahead of the orders before it. */
const MAX_ORDERS_IN_PROGRESS = 50_000;

/** Stores the commands that arrive, decides which of them this adapter sends, and hands those to the sender. */
export class CommandIntake {
  readonly #parts: IntakeParts;
  readonly #logger: Logger;
  #opened: { readonly progress: Progress; readonly predecessors: Predecessors } | undefined;

  constructor(parts: IntakeParts, logger: Logger) {
    this.#parts = parts;
    this.#logger = logger;
  }

  /** True while no more commands can be taken. */
  get isBusy(): boolean {
    return this.#opened === undefined || this.#parts.sender.load >= MAX_ORDERS_IN_PROGRESS;
  }

  /** Continues what the last process has left unfinished, and begins to take commands. */
  async open(progress: Progress, predecessors: Predecessors): Promise<void> {
    const { lock, sender } = this.#parts;
    await requeueCancels(lock);
    const [unconfirmed, waiting] = await Promise.all([readUnconfirmed(lock), readWaiting(lock)]);
    for (const order of unconfirmed) sender.ask(order);
    for (const command of waiting) sender.send(command);
    this.#opened = { progress, predecessors };
  }

  /** Resolves when the commands are stored. After an error, Kafka delivers them again and nothing is lost. */
  async store(received: readonly ReceivedCommand[], range: OffsetRange): Promise<void> {
    const { lock, sender, writer, check, options } = this.#parts;
    const arrived = received.filter(({ isCheck }) => isCheck !== true);
    const readMs = Date.now();
    const orders = arrived.map(({ command }) => orderWorkflowId(command));
    const { commands, newIds } = await batchStep(orders, 'store commands', async () => {
      const classified = await this.#classify(arrived);
      return { commands: classified, newIds: await storeCommands(lock, classified, range) };
    });
    recordWaits(commands, newIds, readMs);
    const all = commands.map(({ command }) => command);
    for (const command of all) options.onReceived?.(command, newIds.delete(command.id));
    // Usually all are new orders, for which the journal has neither reports nor earlier commands.
    const areNew = commands.every(
      ({ command, state }) => command.command === 'NEW_ORDER' && state === 'waiting',
    );
    const orderIds = all.map((command) => command.orderId);
    if (!areNew) await writer.claim(orderIds);
    for (const command of areNew ? all : await readWaiting(lock, orderIds)) sender.send(command);
    check(received.filter(({ isCheck }) => isCheck === true).map((each) => identify(each, options.ids)));
  }

  async #classify(received: readonly ReceivedCommand[]): Promise<NewCommand[]> {
    if (this.#opened === undefined) throw new Error('the adapter takes no commands yet');
    if (received.length === 0) return [];
    const { progress, predecessors } = this.#opened;
    const { lock, writer, options } = this.#parts;
    const identified = received.map((each) => ({ ...each, command: identify(each, options.ids) }));
    const collisions = await findCollisions(
      lock,
      identified.map(({ command }) => command),
    );
    if (collisions.size > 0) await writer.writeCollisions(collisions);
    const arrivals = identified.filter(({ command }) => !collisions.has(command));
    const owners = await readOwnership(
      lock,
      arrivals.map(({ command }) => command.orderId),
    );
    const taken = await predecessors.findTaken(
      arrivals.filter(({ command }) => !owners.has(command.orderId)),
    );
    if (taken.size > 0)
      this.#logger.warn({ orders: taken.size }, 'orders that another adapter has taken are left alone');
    return arrivals.map(({ command }) => {
      const ownership = taken.has(command.orderId) ? 'foreign' : owners.get(command.orderId);
      const isForeign = ownership === 'foreign';
      if (!isForeign) owners.set(command.orderId, 'own');
      return { command, isForeign, state: firstState(command, ownership, progress) };
    });
  }
}

/** A command that is known or left alone has no wait: a topic that is read again would give waits of days. */
function recordWaits(commands: readonly NewCommand[], newIds: ReadonlySet<string>, readMs: number): void {
  for (const { command, state } of commands) {
    if (state !== 'waiting' || !newIds.has(command.id)) continue;
    const wait = { stampMs: Date.parse(command.sentAt), readMs };
    recordTopicWait(orderWorkflowId(command), 'venue-commands', wait, {
      'tekil.command': command.command,
    });
  }
}

function identify(
  { command, partition, offset, ...rest }: ReceivedCommand,
  ids: IdFormat = DEFAULT_ID_FORMAT,
): IdentifiedCommand {
  // The journal has no command for a check, so its answer must name the order.
  const id = rest.isCheck === true ? orderId(command, ids) : commandId(command, ids);
  return { ...command, id, orderId: orderId(command, ids), ...rest };
}

function firstState(
  command: IdentifiedCommand,
  ownership: Ownership | undefined,
  { beganAt, startedAt }: Progress,
): CommandState {
  const sentAt = new Date(command.sentAt);
  const isOld = sentAt < beganAt && isLate(command);
  if (command.command === 'NEW_ORDER') {
    // Another command came first, so Tekil may have been told that the order isn't worked.
    if (ownership === 'own') return 'dropped';
    return ownership !== undefined || isOld ? 'doubtful' : 'waiting';
  }
  // A question does no harm. If the predecessor had the same venue, the answer makes the order this adapter's own.
  const isNewQuestion = command.command === 'STATUS_REQUEST' && sentAt >= startedAt;
  const isLeftAlone = ownership === 'foreign' ? !isNewQuestion : isOld;
  return isLeftAlone ? 'dropped' : 'waiting';
}
