import { confirmFillPrices, HAS_RECENT_IMPOSSIBLE_FILLS } from '../../db/executions/confirmed-fills';
import { createGateClient } from '../../quotes/client/gate-client';
import { defineTask } from './task';

export const fillPrices = defineTask({
  process: 'order-worker at once',
  work: 'compare the prices of impossible fills with the quotes',
  pauseMs: 1_000,
  awaits: [HAS_RECENT_IMPOSSIBLE_FILLS],
  alert: 'ticket',
  create: ({ pool, config }) => {
    const { askGate } = createGateClient({
      url: config.QUOTE_GATE_URL,
      timeoutMs: config.QUOTE_GATE_TIMEOUT_MS,
    });
    return () => confirmFillPrices(pool, askGate);
  },
});
