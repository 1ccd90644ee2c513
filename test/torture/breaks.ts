export interface Edit {
  readonly file: string;
  /** Must occur exactly once in the file. */
  readonly from: string;
  readonly to: string;
}

/** A change that breaks one of Tekil's promises, and the rule by which the checker must notice. */
export interface Break extends Edit {
  readonly name: string;
  /** Removes further safeguards, which would keep the promise alone. */
  readonly also?: readonly Edit[];
  readonly rule: string;
  /** Options that the run needs to notice it. */
  readonly options?: readonly string[];
}

const CLOSE_OUT = 'src/db/margin/close-out.ts';
const CLOSE = 'src/db/closes/advance-close.ts';
const CLOSING_ORDER = 'src/db/closes/closing-order.ts';
/** It lasts until the margin accounts have met each wrong price, and no outage hides one. */
const QUIET_RUN = ['--rate', '1', '--faults', 'repeat signals'];

export const BREAKS: readonly Break[] = [
  {
    name: 'an execution with a known id counts as a duplicate, whatever its content',
    file: 'src/db/executions/dedup.ts',
    from: 'else if (firstHash === hashed.contentHash) duplicates.push(hashed);',
    to: `else if (firstHash !== '') duplicates.push(hashed);`,
    rule: 'every execution is applied once or set aside',
  },
  {
    name: 'offsets are committed for executions that Temporal has not accepted',
    file: 'src/fill-bridge/assigned-partitions.ts',
    from: 'else this.#pending.add(offset);',
    to: 'else this.#pending.delete(offset);',
    rule: 'every execution is applied once or set aside',
  },
  {
    name: 'kafkajs decides by itself which messages were aborted',
    file: 'src/kafka/client.ts',
    from: `import './internals/aborted-transactions';`,
    to: '',
    rule: 'no fill is invented',
    options: ['--transactions'],
  },
  {
    name: 'dedup row and fill are written in two transactions',
    file: 'src/db/executions/apply-executions.ts',
    from: 'const booked = await bookFills(connection, batches, position);',
    to: `await connection.query('commit');
  await new Promise((resolve) => setTimeout(resolve, 200));
  await connection.query('begin');
  const booked = await bookFills(connection, batches, position);`,
    rule: 'every execution is applied once or set aside',
  },
  {
    name: 'executions are deduplicated by id, regardless of their type',
    file: 'src/db/executions/dedup.ts',
    from: 'executions.map(({ execution }) => execution.type),',
    to: `executions.map(() => 'FILL'),`,
    rule: 'every execution is applied once or set aside',
  },
  {
    name: 'a retry gets the present state of its order instead of the first answer',
    file: 'src/http/orders/submit-order.ts',
    from: 'if (answer?.requestHash === attempt.requestHash) return answered(attempt, answer);',
    to: `if (answer?.requestHash === '') return answered(attempt, answer);`,
    rule: 'every request gets the same answer',
  },
  {
    name: 'a different request with a used key gets the stored answer',
    file: 'src/http/orders/submit-order.ts',
    from: 'if (order.requestHash !== attempt.requestHash) {',
    to: `if (order.requestHash === '') {`,
    rule: 'a key is never used for two orders',
  },
  {
    name: 'orders are accepted while the quote gate is closed',
    file: 'src/db/orders/accept-order.ts',
    from: `if (verdict.verdict === 'open') return undefined;`,
    to: `if (verdict.symbol !== '') return undefined;`,
    rule: 'no order is accepted while the gate is closed',
  },
  {
    name: 'an order that may have been sent is sent under another attempt',
    file: 'src/domain/command-ledger.ts',
    from: `return { do: 'publish', command, attempt, sendByMs: dueMs, isDoubtful: state === 'doubtful' };`,
    to: `return { do: 'publish', command, attempt: state === 'doubtful' ? attempt + 1 : attempt, sendByMs: dueMs, isDoubtful: state === 'doubtful' };`,
    rule: 'an order is sent once',
  },
  {
    name: 'an adjustment is booked again if somebody repeats the request',
    file: 'src/db/positions/adjustments.ts',
    from: `if (made?.isBooked === isBooked) return { adjustment };
  if (made !== null) {`,
    to: 'if (made !== null && made.isBooked !== isBooked) {',
    rule: 'an adjustment is booked once',
  },
  {
    name: 'a deposit is posted again if the payment system repeats it',
    file: 'src/db/money/transfers.ts',
    from: `return 'repeated';`,
    to: `return postEntries(connection, request.kind === 'DEPOSIT' ? [{ ...request, reference: transferId }] : [])
      .then(() => 'repeated');`,
    rule: 'a transfer moves money once',
  },
  {
    name: 'a broken database connection ends the process',
    file: 'src/platform/postgres-pool.ts',
    from: `connection.on('error', (error) => {`,
    to: `connection.on('notice', (error) => {`,
    rule: 'no process ends by itself',
  },
  {
    name: 'executions of orders that have ended are dropped',
    file: 'src/temporal/execution-delivery.ts',
    from: 'if (error instanceof WorkflowNotFoundError) return false;',
    to: 'if (error instanceof WorkflowNotFoundError) return true;',
    rule: 'every execution is applied once or set aside',
  },
  {
    name: 'the kit sends an order again that the venue does not know yet',
    file: 'src/venues/kit/unknown-order.ts',
    from: 'venue.refusesRepeatedIds &&',
    to: '!venue.refusesRepeatedIds &&',
    rule: 'no order is entered twice',
  },
  {
    name: 'the kit sends only the first attempt of a cancel',
    file: 'src/venues/kit/command-sender.ts',
    from: 'if (this.#queued.has(command.id)) return;',
    to: `if (this.#queued.has(command.id) || (command.command === 'CANCEL' && command.attempt > 1)) return;`,
    rule: 'no cancel is forgotten',
  },
  {
    name: 'the kit drops a report that it cannot read',
    file: 'src/venues/kit/publisher.ts',
    from: 'const messages = outgoing.map(',
    to: `const messages = outgoing.filter(({ event }) => !('fault' in event)).map(`,
    rule: 'each trade is booked once or waits for a person',
  },
  {
    name: 'a workflow sends its commands to main, whatever the venue of its order',
    file: 'workflows/send-commands.ts',
    from: 'route: run.accepted?.route,',
    to: '',
    rule: 'all commands of an order go to its venue',
    options: ['--venue', 'both'],
  },
  {
    name: 'a repair drops the signals of the stopped run',
    file: 'src/recovery/repair-run.ts',
    from: 'await executions.deliver(batch);',
    to: 'void batch;',
    rule: 'every execution is applied once or set aside',
    options: ['--faults', Array.from({ length: 6 }, () => 'stop workflows').join()],
  },
  {
    name: 'a TWAP forgets its last slice, and trades it again',
    file: 'src/domain/order-groups/twap.ts',
    from: 'countedFor(children)',
    to: 'countedFor(children.slice(0, -1))',
    rule: 'no role trades more than its group',
    options: ['--rate', '1', '--faults', Array.from({ length: 8 }, () => 'kill order-worker').join()],
  },
  {
    name: 'a change of an order does not wake its group, which forgets the stop',
    file: 'src/db/order-groups/wakes.ts',
    from: 'wakesWith(IS_PLAN,',
    to: "wakesWith(`= 'none'`,",
    rule: 'a position has its stop or needs attention',
  },
  {
    name: 'a fill replaces the quantity at its venue',
    file: 'src/db/positions/venue-positions.ts',
    from: 'p.quantity + excluded.quantity',
    to: 'excluded.quantity',
    rule: 'quantities by venue are those of the ledgers',
    options: ['--venue', 'both'],
  },
  {
    name: 'a close-out follows one tick',
    file: 'src/domain/margin/readings.ts',
    from: 'PRICE_READINGS = 3;\nconst BAND_READINGS = 2;',
    to: 'PRICE_READINGS = 1;\nconst BAND_READINGS = 1;',
    also: [{ file: CLOSE_OUT, from: 'symbol, quoteOf(verdict))', to: 'symbol, undefined)' }],
    rule: 'a close-out needs a best case that fails',
    options: QUIET_RUN,
  },
  {
    name: 'a close-out forgets its closing order, and sends another',
    file: CLOSE_OUT,
    from: 'tryHoldings(planning, accountId, situation)',
    to: `tryHoldings(planning, accountId, { ...situation, orders: situation.orders.filter(({ kind }) => kind !== 'closing') })`,
    also: [
      {
        file: CLOSING_ORDER,
        from: 'checkedDecision(verdict, verdictOf)',
        to: 'order.closeOut ? { evidence: verdict, forgotten: { decidedAt: undefined } } : checkedDecision(verdict, verdictOf)',
      },
      { file: 'src/db/margin/rounds.ts', from: 'order by id desc limit 1)', to: 'order by id desc limit 0)' },
    ],
    rule: 'a close-out reverses no position',
    options: QUIET_RUN,
  },
  {
    name: 'a close-out never comes while one holding has an obstacle',
    file: 'src/domain/margin/holdings.ts',
    from: 'next.obstacle ?? ',
    to: 'holdings.find((each) => each.obstacle !== null)?.obstacle ?? ',
    rule: 'a close-out that is due comes',
    options: QUIET_RUN,
  },
  {
    name: 'a close-out trusts the prices behind a closed gate',
    file: 'src/domain/margin/readings.ts',
    from: 'quoteOf(verdict)',
    to: `quoteOf({ ...verdict, verdict: verdict?.bid > 0 ? 'open' : 'closed' })`,
    also: [
      {
        file: CLOSE_OUT,
        from: 'storeRound({ connection, rules, verdictOf }',
        to: `storeRound({ connection, rules, verdictOf: (symbol) => ({ ...verdictOf(symbol), verdict: 'open' }) }`,
      },
    ],
    rule: 'a close-out has good prices',
    options: QUIET_RUN,
  },
  {
    name: 'a close is doubled',
    file: CLOSE,
    from: 'of plan.newOrders)',
    to: 'of [...plan.newOrders, ...plan.newOrders])',
    also: [{ file: CLOSING_ORDER, from: '...TERMS', to: '...TERMS, reduceOnly: order.closeOut' }],
    rule: 'no close sells twice',
    options: QUIET_RUN,
  },
  {
    name: 'two runs of the night that race both book a swap',
    file: 'src/db/nights/marks.ts',
    from: 'where excluded.version = m.version + 1',
    to: '',
    also: [
      {
        file: 'src/db/money/firm-movements.ts',
        from: '"occurredAt" timestamptz)',
        to: '"occurredAt" timestamptz) on conflict do nothing',
      },
    ],
    rule: 'a swap adds up to its formula',
    options: QUIET_RUN,
  },
  {
    name: 'the night commits half of a conversion before the other',
    file: 'src/db/nights/book-accounts.ts',
    from: 'await postFirmMovements(connection, movements);',
    to: `await postFirmMovements(connection, movements.filter(({ reference }) => !reference.endsWith(':to')));
  await connection.query('commit; begin');
  await postFirmMovements(connection, movements.filter(({ reference }) => reference.endsWith(':to')));`,
    rule: 'a conversion has both sides and its fee',
    options: QUIET_RUN,
  },
];

export function editsOf(broken: Break): Edit[] {
  return [broken, ...(broken.also ?? [])];
}
