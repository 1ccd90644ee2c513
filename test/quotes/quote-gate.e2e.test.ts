import { orderWorkflowId } from '../../src/domain/order';
import type { GateCode, GateVerdict } from '../../src/domain/quote-gate';
import { attentionAttribute } from '../../workflows/messages';
import type { ServiceProcess } from '../support/service-process';
import {
  aBody,
  startSystem,
  SYMBOL,
  type ApiAnswer,
  type ApiClient,
  type TestSystem,
} from '../support/system';
import { temporalClient, type OperatorClient } from '../support/temporal-client';
import { waitFor } from '../support/wait-for';

describe('an order', () => {
  let system: TestSystem;
  let client: ApiClient;
  let operator: OperatorClient;
  let gate: ServiceProcess;
  beforeAll(async () => {
    operator = await temporalClient();
    system = await startSystem({
      services: ['order-api'],
      // The source age limit is high, so that a busy machine doesn't make a suspect quote stale.
      env: {
        QUOTE_FEED_KIND: 'delta',
        QUOTE_MAX_SILENCE_MS: '3000',
        QUOTE_MAX_SOURCE_AGE_MS: '6000',
        QUOTE_MAX_CLOCK_OFFSET_MS: '1500',
        QUOTE_GATE_TIMEOUT_MS: '1000',
        API_ANSWER_DEADLINE_MS: '4000',
      },
    });
    client = await system.client();
    gate = await system.start('quote-health');
  });
  afterAll(async () => {
    await system.stop();
    await operator.close();
  });
  beforeEach(async () => {
    system.feed.setMode('ticks');
    system.feed.delaySource(0);
    system.feed.snapshot();
    await verdictIs('OPEN');
  });

  const verdictIs = (code: GateCode | 'OPEN') =>
    waitFor(`the verdict ${code}`, async () => {
      const response = await fetch(`${system.env['QUOTE_GATE_URL']}/v1/symbols?filter=${SYMBOL}`);
      const { symbols } = (await response.json()) as { symbols: GateVerdict[] };
      return symbols.some((verdict) => (verdict.code ?? 'OPEN') === code);
    });

  /** Checks that the client, the database and the Temporal UI show the same refusal and evidence. */
  const expectRefusal = async (answer: ApiAnswer, body: { clientOrderId: string }, code: GateCode) => {
    expect(answer.status).toBe(409);
    expect(answer.headers.get('content-type')).toBe('application/problem+json');
    const quote = answer.json['quote'] as GateVerdict;
    expect(answer.json).toMatchObject({ code, detail: quote.reason, clientOrderId: body.clientOrderId });
    expect(quote).toMatchObject({ code, verdict: 'closed' });
    expect(Object.keys(quote)).toEqual(
      expect.arrayContaining([
        'silenceMs',
        'sourceAgeMs',
        'clockOffsetMs',
        'suspect',
        'suspectSince',
        'lost',
      ]),
    );

    const { rows } = await system.database.pool.query(
      `select o.status as "status", o.refusal_code as "code", o.quote_evidence as "evidence", e.detail as "event"
       from orders o join order_events e using (account_id, client_order_id)
       where o.account_id = $1 and o.client_order_id = $2`,
      [client.accountId, body.clientOrderId],
    );
    const event = expect.objectContaining({ code, detail: quote.reason }) as unknown;
    expect(rows).toEqual([{ status: 'REFUSED', code, evidence: quote, event }]);
    const path = `/v1/orders/${body.clientOrderId}`;
    expect((await client.request('GET', path)).json).toMatchObject({ status: 'REFUSED', refusalCode: code });

    const run = operator.client.workflow.getHandle(orderWorkflowId({ accountId: client.accountId, ...body }));
    expect(await run.result()).toMatchObject({ outcome: 'refused', code, reason: quote.reason });
    const { currentDetails } = await run.query<{ currentDetails: string }>('__temporal_workflow_metadata');
    expect(currentDetails).toContain(`**REFUSED** (${code}: \`${quote.reason}\`)`);
    await waitFor('the search attribute', async () => {
      const { typedSearchAttributes } = await run.describe();
      return typedSearchAttributes.get(attentionAttribute) === 'REFUSED';
    });

    expect(await client.submit(body)).toMatchObject({ status: 409, body: answer.body, replayed: true });
    expect(system.venue.commands(body.clientOrderId)).toEqual([]);
    return quote;
  };

  const expectAccepted = async () => {
    await verdictIs('OPEN');
    const body = aBody();
    expect(await client.submit(body)).toMatchObject({ status: 201 });
    await system.venue.awaitCommand(body.clientOrderId, 'NEW_ORDER');
    const { rows } = await system.database.pool.query(
      'select quote_evidence as "evidence" from orders where client_order_id = $1',
      [body.clientOrderId],
    );
    expect(rows).toMatchObject([{ evidence: { verdict: 'open', symbol: SYMBOL, suspect: false } }]);
  };

  test('is refused with NO_QUOTE if its symbol has no quote', async () => {
    const body = aBody({ symbol: 'XAUUSD' });
    const quote = await expectRefusal(await client.submit(body), body, 'NO_QUOTE');
    expect(quote).toMatchObject({ symbol: 'XAUUSD', bid: null, lastSequence: null });
    await expectAccepted();
  });

  test('is refused with STALE_QUOTE while the feed is silent', async () => {
    system.feed.setMode('silent');
    await verdictIs('STALE_QUOTE');
    const body = aBody();
    const quote = await expectRefusal(await client.submit(body), body, 'STALE_QUOTE');
    expect(quote.silenceMs).toBeGreaterThan(3_000);
    system.feed.setMode('ticks');
    await expectAccepted();
  });

  test('is refused with STALE_AT_SOURCE while the feed sends old prices', async () => {
    system.feed.delaySource(20_000);
    await verdictIs('STALE_AT_SOURCE');
    const body = aBody();
    const quote = await expectRefusal(await client.submit(body), body, 'STALE_AT_SOURCE');
    expect(quote.silenceMs).toBeLessThanOrEqual(3_000);
    expect(quote.sourceAgeMs).toBeGreaterThan(6_000);
    system.feed.delaySource(0);
    await expectAccepted();
  });

  test('is refused with SUSPECT_QUOTE in a new session, until its first price', async () => {
    system.feed.setMode('heartbeats');
    system.feed.newSession();
    await verdictIs('SUSPECT_QUOTE');
    const body = aBody();
    const quote = await expectRefusal(await client.submit(body), body, 'SUSPECT_QUOTE');
    expect(quote).toMatchObject({ suspect: true, lost: '0' });
    system.feed.setMode('ticks');
    await expectAccepted();
  });

  test('is refused with SUSPECT_QUOTE after messages were lost, until the next snapshot', async () => {
    system.feed.skip(3);
    await verdictIs('SUSPECT_QUOTE');
    const body = aBody();
    const quote = await expectRefusal(await client.submit(body), body, 'SUSPECT_QUOTE');
    expect(quote).toMatchObject({ suspect: true, lost: '3' });
    expect(Date.parse(quote.suspectSince ?? '')).toBeLessThanOrEqual(Date.parse(quote.decidedAt));
    system.feed.snapshot();
    await expectAccepted();
  });

  test('is refused with CLOCK_OFFSET if the clock of the feed is wrong', async () => {
    await gate.stop();
    system.feed.delaySource(3_000);
    gate = await system.start('quote-health');
    system.feed.snapshot();
    await verdictIs('CLOCK_OFFSET');
    const body = aBody();
    const quote = await expectRefusal(await client.submit(body), body, 'CLOCK_OFFSET');
    expect(quote.clockOffsetMs).toBeGreaterThan(500);
    // A restarted gate measures the offset again.
    await gate.stop();
    system.feed.delaySource(0);
    gate = await system.start('quote-health');
    system.feed.snapshot();
    await expectAccepted();
  });

  test('leaves its refusal with the evidence in the log of the gate, and is counted', async () => {
    const refusals = () => gate.metric('tekil_gate_verdicts_total', { code: 'NO_QUOTE' });
    const before = await refusals();
    await client.submit(aBody({ symbol: 'NOBODY' }));
    const line = await waitFor('the log line', () =>
      gate
        .log()
        .split('\n')
        .find((each) => each.includes('the gate is closed') && each.includes('NOBODY')),
    );
    expect(JSON.parse(line)).toMatchObject({
      service: 'quote-health',
      quote: { symbol: 'NOBODY', code: 'NO_QUOTE', verdict: 'closed' },
    });
    expect(await refusals()).toBe(before + 1);
  });

  test('waits while the gate is down, and is accepted when it is back', async () => {
    await gate.stop();
    const body = aBody();
    const pending = await client.submit(body);
    expect(pending.status).toBe(202);
    // A full feed sends complete prices, so the gate is open from the start.
    gate = await system.start('quote-health', { QUOTE_FEED_KIND: 'full' });
    const answer = await waitFor('an answer', async () => {
      const given = await client.submit(body);
      return given.status !== 202 && given;
    });
    expect(answer.status).toBe(201);
    await system.venue.awaitCommand(body.clientOrderId, 'NEW_ORDER');
  });
});
