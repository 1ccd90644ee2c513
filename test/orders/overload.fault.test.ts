import { createServer } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import { serve } from '../../src/platform/http-server';
import { finalAnswer } from './final-answer';
import { aBody, startSystem } from '../support/system';

const GATE_DELAY_MS = 200;
/** With two connections, one order at a time asks the gate, so about five orders a second can be accepted. */
const POOL_SIZE = '2';
const ORDERS = 60;
const ORDERS_PER_SECOND = 50;
/** One account gets half of these places. */
const MAX_IN_PROGRESS = 6;

test('ten times as many orders as the system can carry: it starts only a few at a time, and accepts each of them', async () => {
  const system = await startSystem({ services: ['quote-health'] });
  let openGate = (): void => undefined;
  const isOpen = new Promise<void>((resolve) => (openGate = resolve));
  const slowGate = await serve(
    createServer((request, response) => {
      void Promise.all([fetch(`${system.env['QUOTE_GATE_URL']}${request.url}`), sleep(GATE_DELAY_MS), isOpen])
        .then(([answer]) => answer.text())
        .then((verdict) => response.setHeader('content-type', 'application/json').end(verdict));
    }),
    { host: '127.0.0.1', port: 0 },
  );
  try {
    await system.start('order-api', {
      QUOTE_GATE_URL: `http://127.0.0.1:${slowGate.port}`,
      DATABASE_POOL_SIZE: POOL_SIZE,
      API_ANSWER_DEADLINE_MS: '1000',
      API_MAX_ORDERS_IN_PROGRESS: String(MAX_IN_PROGRESS),
    });
    const client = await system.client();
    const bodies = Array.from({ length: ORDERS }, () => aBody());
    // The gate holds its verdicts until each order has had an answer, so no place becomes free meanwhile.
    const first = await Promise.all(
      bodies.map((body, index) => sleep((index * 1_000) / ORDERS_PER_SECOND).then(() => client.submit(body))),
    );
    openGate();
    const overloaded = first.filter(({ json }) => json['code'] === 'OVERLOADED');
    expect(overloaded).toHaveLength(ORDERS - MAX_IN_PROGRESS / 2);
    const answers = await Promise.all(bodies.map((body) => finalAnswer(client, body)));
    const refused = answers.filter(({ status }) => status !== 201).map(({ body }) => body);
    expect(refused).toEqual([]);
  } finally {
    openGate();
    await slowGate.close();
    await system.stop();
  }
});
