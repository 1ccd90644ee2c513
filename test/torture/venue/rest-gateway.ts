import { EventEmitter, once } from 'node:events';
import { createServer, type IncomingMessage, type Server } from 'node:http';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Exchange, Outcome, Report } from './exchange';
import type { Terms } from './ledger';

type Answer = readonly [status: number, body: unknown];
type Body = Omit<Terms, 'timeInForce'> & { readonly id: string; readonly timeInForce?: string };

const LONG_POLL_MS = 1_000;
const MAX_EVENTS_PER_PAGE = 200;
/** Shorter than the time until a trade is amended, so a contradiction never overtakes its fill. */
const HOLD_MS = 900;
/** Later events can overtake an answer for this long. */
const MAX_ANSWER_MS = 150;
const TIMEOUT: Answer = [504, { error: 'gateway timeout' }];
const ANSWERS: Readonly<Record<Outcome, Answer>> = {
  done: [202, {}],
  missed: [202, {}],
  refused: [422, { code: 'REFUSED', error: 'the order cannot be changed now' }],
  unknown: [404, { code: 'UNKNOWN_ORDER', error: 'no such order' }],
};

/** The REST API that docs/examples/rest-adapter.mjs is written for. */
export class RestGateway {
  readonly server: Server;
  /** If false, requests still take effect, but each gets 504. */
  isAnswering = true;
  readonly #exchange: Exchange;
  readonly #feed: object[] = [];
  readonly #arrivals = new EventEmitter();
  /** The events of each order, by the venue's id. */
  readonly #histories = new Map<string, object[]>();
  /** Events that will be published in reverse. */
  readonly #held = new Map<string, object[]>();

  constructor(exchange: Exchange) {
    this.#exchange = exchange;
    exchange.onReport = (report) => {
      this.#record(report);
    };
    this.server = createServer((request, response) => {
      this.#answer(request)
        .then((answer) => (this.isAnswering ? answer : TIMEOUT))
        .then(
          ([status, body]) =>
            response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(body)),
          // The adapter was killed in the middle of its request.
          () => response.destroy(),
        );
    });
  }

  async #answer(request: IncomingMessage): Promise<Answer> {
    const { pathname, searchParams } = new URL(request.url ?? '', 'http://venue');
    const [, collection, id = ''] = pathname.split('/');
    if (collection === 'events') return this.#events(Number(searchParams.get('after')));
    if (request.method === 'GET') return this.#status(id);
    const body = JSON.parse(await text(request)) as Body;
    if (request.method === 'POST') return this.#enter(body);
    if (request.method === 'PATCH') return this.#answerOf(this.#exchange.replace(id, body.id, body));
    const outcome = this.#exchange.cancel(id, body.id);
    if (outcome === 'refused') this.#exchange.noteRefusedCancel(id);
    return this.#answerOf(outcome);
  }

  #answerOf(outcome: Outcome): Answer {
    return outcome === 'done' && this.#exchange.habits.shows('fails after accepting')
      ? TIMEOUT
      : ANSWERS[outcome];
  }

  async #enter({ id, timeInForce = 'gtc', ...terms }: Body): Promise<Answer> {
    const { habits } = this.#exchange;
    if (habits.shows('loses an order')) return TIMEOUT;
    const entered = this.#exchange.enter(id, { ...terms, timeInForce });
    if (habits.shows('answers only when the order is entered')) await entered;
    return this.#answerOf('done');
  }

  async #status(id: string): Promise<Answer> {
    if (!this.#exchange.answersAbout(id)) return TIMEOUT;
    const report = this.#exchange.answer(id);
    if (report === undefined) return ANSWERS.unknown;
    const { order, filled, at } = report;
    const events = this.#histories.get(order.venueOrderId) ?? [];
    const { habits } = this.#exchange;
    if (habits.isHarmless) await sleep(habits.upTo(MAX_ANSWER_MS));
    return [200, { status: order.status, filled, at, events }];
  }

  async #events(after: number): Promise<Answer> {
    if (this.#feed.length <= after) {
      await once(this.#arrivals, 'event', { signal: AbortSignal.timeout(LONG_POLL_MS) }).catch(
        () => undefined,
      );
    }
    return [200, this.#feed.slice(after, after + MAX_EVENTS_PER_PAGE)];
  }

  #record(report: Report): void {
    const { venueOrderId } = report.order;
    const event = eventOf(report);
    const history = this.#histories.get(venueOrderId) ?? [];
    this.#histories.set(venueOrderId, [...history, event]);
    if (this.#exchange.withholds(report)) return;
    if (history.length === 0 && this.#exchange.habits.shows('reports in reverse')) this.#hold(venueOrderId);
    const held = this.#held.get(venueOrderId);
    if (held === undefined) this.#publish(event);
    else held.unshift(event);
  }

  #hold(venueOrderId: string): void {
    const held: object[] = [];
    this.#held.set(venueOrderId, held);
    this.#exchange.later(HOLD_MS, () => {
      this.#held.delete(venueOrderId);
      for (const event of held) this.#publish(event);
    });
  }

  #publish(event: object): void {
    this.#feed.push({ number: String(this.#feed.length + 1), ...event });
    this.#arrivals.emit('event');
  }
}

function eventOf({ type, order, executionId, refExecutionId, quantity, price, ...report }: Report): object {
  const { currentId: id, venueOrderId, terms } = order;
  return {
    ...{ id, venueOrderId, type, executionId, refExecutionId, symbol: terms.symbol, side: terms.side },
    quantity,
    price: report.isPriceGarbled === true ? Number(price) : price,
    fees: report.fee === undefined ? undefined : [{ currency: 'USD', amount: `-${report.fee}` }],
    cumulativeQuantity: type === 'FILL' || type === 'CANCELLED' ? report.filled : undefined,
    executedAt: report.at,
    reason: report.text,
  };
}
