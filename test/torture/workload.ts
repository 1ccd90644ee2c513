import { setTimeout as sleep } from 'node:timers/promises';
import { newKeyFor } from '../support/idempotency-keys';
import { seeded } from '../support/seeded';
import { SYMBOL, type ApiClient, type TestSystem } from '../support/system';
import type { ClientAnswer } from './checker/check';
import type { Exits } from './checker/exits';
import type { Payment } from './checker/money';
import type { Halt } from './checker/readings';
import type { MarginAccount } from './checker/valuation';
import { closePositions } from './closes';
import { changeExits, type ExitChanger } from './exits';
import { tradeGroups } from './groups';
import type { RunLog } from './log';
import { tradeOnMargin } from './margin';
import type { Desk } from './margin-accounts';
import { openUnchecked } from './night/set-up';
import { adjustPositions, changeRouting, type Enter } from './operators';
import { movePayments, setUpMoney } from './payments';
import type { QuoteTape } from './quote-tape';

export interface Workload {
  /** A request without an answer has no status. */
  readonly answers: readonly ClientAnswer[];
  /** Sends further orders and payments, which are judged like the others. */
  readonly desk: Pick<Desk, 'pay' | 'submit'>;
  readonly payments: readonly Payment[];
  readonly marginAccounts: readonly MarginAccount[];
  readonly halts: readonly Halt[];
  /** The workflow ids of all answered orders and groups, oldest first. */
  readonly workflowIds: readonly string[];
  /** Stops sending new orders, and resolves when every order has its answer and every answer was requested again. */
  finish(): Promise<void>;
  readonly exits: Pick<ExitChanger, 'goOn'>;
  /** Cancels these orders, and all groups but those whose exits are changed. Orders are named as `account/clientOrderId`. */
  cancel(orders: readonly string[]): Promise<void>;
  /** The orders that a mass cancel has to end, each named as `account/clientOrderId`. */
  readonly massCancelled: ReadonlySet<string>;
  /** Cancels all orders of one account, each time another one, in turns as its client and as an operator. */
  cancelAccount(): Promise<void>;
  /** Stops all requests. */
  abort(): void;
}

const ACCOUNTS = 4;
const CLIENTS_PER_ACCOUNT = 2;
const CANCEL_AFTER_MS = 700;
const RETRY_AFTER_MS = 300;
const MAX_BACKOFF = 64;
/** Long enough for every fault; an order without an answer by then is reported by the checker. */
const MAX_ATTEMPTS = 200;

interface Load {
  readonly seed: number;
  readonly ordersPerSecond: number;
  readonly isImpatient?: boolean;
}

type Body = Readonly<Record<string, unknown>> & { readonly clientOrderId: string };

/** Starts clients that send orders, groups and closes, and retry, double-click, reuse keys, cancel and replace. Two operators adjust positions, a bank moves money, and prices jump against margin accounts. */
export async function startWorkload(
  system: TestSystem,
  { seed, ordersPerSecond, isImpatient = false }: Load,
  log: RunLog,
  tape: QuoteTape,
): Promise<Workload> {
  /** The mean time between two orders of one client. */
  const pauseMs = (ACCOUNTS * CLIENTS_PER_ACCOUNT * 1_000) / ordersPerSecond;
  const answers: ClientAnswer[] = [];
  const workflowIds: string[] = [];
  const bodies: { readonly client: ApiClient; readonly body: Body }[] = [];
  const finishing = new AbortController();
  const { signal } = finishing;
  const hasTwoVenues = 'VENUES' in system.env;
  let isAborted = false;

  const send = async (
    client: ApiClient,
    [method, path]: readonly [string, string],
    body: Body | Readonly<Record<string, unknown>>,
    {
      clientOrderId,
      isDifferent = false,
    }: { readonly clientOrderId: string; readonly isDifferent?: boolean },
    key?: Record<string, string>,
  ): Promise<number | undefined> => {
    const close = 'closeId' in body ? { close: body as { closeId: string } } : {};
    const exits = path.endsWith('/exits') || 'groupId' in body ? { exits: body as Exits } : {};
    const order = `${client.accountId}/${clientOrderId}`;
    const request = { method, path, order, isDifferent, sentMs: Date.now(), ...close, ...exits };
    try {
      const answer = await client.request(method, path, body, key);
      answers.push({ ...request, status: answer.status, body: answer.body, atMs: Date.now() });
      log.write('answer', `${method} ${path}: ${answer.status} ${answer.body.slice(0, 300)}`, request.order);
      return answer.status;
    } catch (error) {
      answers.push(request);
      log.write('answer', `${method} ${path}: ${String(error)}`, request.order);
      return undefined;
    }
  };
  const sendUntil = async (
    isFinal: (status: number | undefined) => boolean,
    [client, route, body, subject]: Parameters<typeof send>,
  ): Promise<void> => {
    const key = newKeyFor(...route);
    for (let attempt = 1; attempt <= MAX_ATTEMPTS && !isAborted; attempt += 1) {
      if (isFinal(await send(client, route, body, subject, key))) return;
      // Otherwise the retries of impatient clients would take the whole machine.
      await sleep(RETRY_AFTER_MS * (isImpatient ? Math.min(attempt ** 2, MAX_BACKOFF) : 1));
    }
  };
  const submitUntilAnswered = (client: ApiClient, body: Body): Promise<void> => {
    const { clientOrderId } = body;
    const isFinal = (status: number | undefined): boolean => status === 201 || status === 409;
    return sendUntil(isFinal, [client, ['POST', '/v1/orders'], body, { clientOrderId }]);
  };
  const enter: Enter = (client, path, body, wanted, method = 'POST') =>
    sendUntil(
      (status = 0) => [wanted].flat().includes(status),
      [client, [method, path], { ...body }, { clientOrderId: '' }],
    );

  const playOrder = async (client: ApiClient, random: () => number, body: Body): Promise<void> => {
    const { clientOrderId } = body;
    bodies.push({ client, body });
    const copies = random() < 0.3 ? 3 : 1;
    await Promise.all(Array.from({ length: copies }, () => submitUntilAnswered(client, body)));
    workflowIds.push(`order:${client.accountId}:${clientOrderId}`);
    if (random() < 0.1) {
      const different = { ...body, quantity: '77' };
      await send(client, ['POST', '/v1/orders'], different, { clientOrderId, isDifferent: true });
    }
    const path = `/v1/orders/${clientOrderId}`;
    const replace = () =>
      send(client, ['POST', `${path}/replace`], { replaceId: 'first', quantity: '12' }, { clientOrderId });
    // Other orders have usually ended when their replacement arrives.
    if (body['type'] === 'limit' && random() < 0.6) await replace();
    const wish = random();
    const cancelShare = body['type'] === 'limit' ? 0.6 : 0.15;
    // Most cancels find the order at the venue; the others race it.
    if (wish < cancelShare && random() < 0.7) await sleep(CANCEL_AFTER_MS);
    if (wish < cancelShare) await send(client, ['POST', `${path}/cancel`], {}, { clientOrderId });
    else if (wish < cancelShare + 0.1) await replace();
  };

  const runClient = async (client: ApiClient, number: number): Promise<void> => {
    const random = seeded(seed * 1_000 + number);
    const played: Promise<void>[] = [];
    for (let count = 0; !signal.aborted; count += 1) {
      // The venue trades at 1.08, so a third of the orders rests.
      const rests = random() < 0.3;
      const playing = playOrder(client, random, {
        clientOrderId: `${seed}-${number}-${count}`,
        symbol: SYMBOL,
        side: random() < 0.5 ? 'buy' : 'sell',
        quantity: String(1 + Math.floor(random() * 20)),
        ...(rests ? { type: 'limit', limitPrice: '0.5', side: 'buy' } : { type: 'market' }),
        timeInForce: random() < (rests ? 0.1 : 0.5) ? 'ioc' : 'gtc',
        ...(hasTwoVenues && random() < 0.2 ? { venue: random() < 0.5 ? 'main' : 'b' } : {}),
      });
      played.push(playing);
      if (!isImpatient) await playing;
      await sleep(random() * 2 * pauseMs, undefined, { signal }).catch(() => undefined);
    }
    await Promise.all(played);
  };

  const clients = await Promise.all(Array.from({ length: ACCOUNTS }, () => openUnchecked(system)));
  const operators = [
    await system.client('ann', 'operator'),
    await system.client('bob', 'operator', { mayMoveMoney: true }),
  ] as const;
  const accountIds = clients.map(({ accountId }) => accountId);
  const bank = await setUpMoney(system, accountIds[0]!);
  const payments: Payment[] = [];
  const pay = (payment: Payment, isDifferent = false): Promise<void> =>
    sendUntil(
      (status = 0) => [201, 409, 422].includes(status),
      [
        bank,
        ['POST', '/v1/operator/transfers'],
        { ...payment },
        { clientOrderId: payment.transferId, isDifferent },
      ],
    );
  const groups = tradeGroups(system, {
    seed,
    isImpatient,
    enter,
    isFinishing: () => signal.aborted,
    onAnswer: (id) => workflowIds.push(id),
  });
  const marginAccounts: MarginAccount[] = [];
  const halts: Halt[] = [];
  const desk: Workload['desk'] = {
    pay: (payment) => {
      payments.push(payment);
      return pay(payment);
    },
    submit: async (client, body) => {
      bodies.push({ client, body });
      await submitUntilAnswered(client, body);
      workflowIds.push(`order:${client.accountId}:${body.clientOrderId}`);
      return answers.findLast(({ order }) => order === `${client.accountId}/${body.clientOrderId}`)?.body;
    },
  };
  const closes = closePositions({ system, enter, signal, answers, ...desk });
  const exits = changeExits({ system, enter, signal });
  const running = [
    tradeOnMargin({
      system,
      tape,
      halts,
      accounts: marginAccounts,
      operator: operators[1],
      enter,
      signal,
      ...desk,
    }),
    groups.finished,
    closes.finished,
    exits.finished,
    movePayments(accountIds, payments, pay, () => signal.aborted),
    // The ledgers, with which quantities by venue are compared, know no splits.
    adjustPositions(operators, accountIds, enter, () => signal.aborted, !hasTwoVenues),
    ...(hasTwoVenues ? [changeRouting(operators[0], enter, () => signal.aborted)] : []),
    ...Array.from({ length: ACCOUNTS * CLIENTS_PER_ACCOUNT }, (_, number) =>
      runClient(clients[number % ACCOUNTS]!, number),
    ),
  ];
  return {
    ...massCancelsOf(clients, operators[0], answers, enter),
    desk,
    exits,
    answers,
    payments,
    marginAccounts,
    halts,
    workflowIds,
    cancel: async (orders) => {
      await Promise.all([groups.cancelAll(), closes.cancelAll()]);
      for (const { client, body } of bodies) {
        const { clientOrderId } = body;
        if (!orders.includes(`${client.accountId}/${clientOrderId}`)) continue;
        const path = `/v1/orders/${clientOrderId}/cancel`;
        await sendUntil((status = 500) => status < 500, [client, ['POST', path], {}, { clientOrderId }]);
      }
    },
    abort: () => {
      isAborted = true;
      finishing.abort();
    },
    finish: async () => {
      finishing.abort();
      await Promise.all(running);
      await Promise.all(
        clients.map(async (client) => {
          for (const sent of bodies) if (sent.client === client) await submitUntilAnswered(client, sent.body);
        }),
      );
    },
  };
}

function massCancelsOf(
  clients: readonly ApiClient[],
  operator: ApiClient,
  answers: readonly ClientAnswer[],
  enter: Enter,
): Pick<Workload, 'massCancelled' | 'cancelAccount'> {
  const massCancelled = new Set<string>();
  let count = 0;
  const cancelAccount = async (): Promise<void> => {
    count += 1;
    const client = clients[Math.floor(count / 2) % clients.length]!;
    const { accountId } = client;
    const accepted = answers.filter(
      ({ order, status }) => status === 201 && order.startsWith(`${accountId}/`),
    );
    for (const { order } of accepted) massCancelled.add(order);
    const acceptedBefore = new Date().toISOString();
    await (count % 2 === 0
      ? enter(client, '/v1/cancel-all', { cancelId: `cancel-${count}` }, 202)
      : enter(operator, '/v1/operator/cancel-all', { accountId, acceptedBefore, reason: 'a test' }, 202));
  };
  return { massCancelled, cancelAccount };
}
