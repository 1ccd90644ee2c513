import { counter, sampled } from './metric-kinds';

/** The metrics of the checks of open orders. */
export const CHECK_METRICS = {
  orderChecks: counter(
    'tekil_order_checks_total',
    'Checks of open orders, their answers, and the status requests that followed',
    'venue',
    'result',
  ),
  uncheckedOrders: sampled(
    'tekil_unchecked_orders',
    'Open orders without an answered check for three rounds, and at least 15 minutes',
    'venue',
  ),
} as const;
