import { parseExactJson } from 'tekil/fill-decoder';

/** @type {import('tekil/fill-decoder').FillDecoder} */
export const decoder = {
  decode({ value }) {
    const trade = parseExactJson(value);
    if (trade?.event === 'heartbeat') return { skip: 'heartbeat' };
    if (trade?.event !== 'trade') return { unread: 'not a trade' };
    const fill = {
      type: 'FILL',
      executionId: trade.id,
      accountId: trade.account,
      clientOrderId: trade.order,
      symbol: trade.ticker,
      side: { B: 'buy', S: 'sell' }[trade.side],
      quantity: trade.qty,
      price: trade.px,
      executedAt: new Date(parseInt(trade.ms, 10)).toJSON(),
    };
    return { executions: [fill] };
  },
};
