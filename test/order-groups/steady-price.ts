import type { Pool } from '../../src/db/pool';
import { DOUBT_MS } from '../../src/domain/margin/jumps';
import { samplePage } from '../../src/services/tasks/margin-prices';
import { DEADLINE_RULES } from '../support/orders';
import { aVerdict } from '../support/quote-source';

/** A stop trails only in a symbol that has a steady price. This gives it 100, and lets any quote from 50 to 150 count. */
export async function giveSteadyPrice(pool: Pool, symbol = 'ACME'): Promise<void> {
  const { rowCount } = await pool.query('select from stored_price($1)', [symbol]);
  if (rowCount === 1) return;
  for (const second of [0, 1]) {
    const decidedAt = new Date(Date.now() + second * 1_000).toISOString();
    const verdicts = new Map([[symbol, aVerdict(symbol, { bid: 100, ask: 100, decidedAt })]]);
    const terms = {
      tradingDayEnd: DEADLINE_RULES.tradingDayEnd,
      everyMs: 0,
      jumps: { percent: '50', doubtMs: DOUBT_MS },
    };
    await samplePage(pool, [symbol], () => Promise.resolve(verdicts), terms);
  }
}
