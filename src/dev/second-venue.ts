import { applyRuleChange, listTradingRules } from '../db/trading/trading-rules';
import type { Pool } from '../db/pool';
import { MAIN_VENUE } from '../domain/venue';

/** The second simulated venue of `npm start -- --venue two`. */

export const SECOND_VENUE = 'b';

type Ports = Readonly<
  Record<'simulated-venue' | 'simulated-venue-b' | 'secondControl' | 'secondFeed', number>
>;

/** The settings of all processes. */
export function twoVenueSettings(ports: Ports): NodeJS.ProcessEnv {
  const ready = (port: number): string => `http://127.0.0.1:${port}/readyz`;
  return {
    VENUES: SECOND_VENUE,
    VENUE_CHECKS: `${MAIN_VENUE}=600,${SECOND_VENUE}=600`,
    VENUE_HEALTH_URLS: `${MAIN_VENUE}=${ready(ports['simulated-venue'])},${SECOND_VENUE}=${ready(ports['simulated-venue-b'])}`,
  };
}

/** The environment of its process. Nobody reads its quotes: the gate has those of the first venue. */
export function secondVenueEnvironment(
  { VENUES, VENUE_HEALTH_URLS, VENUE_CHECKS, EXECUTION_SOURCES, ...env }: NodeJS.ProcessEnv,
  ports: Ports,
): NodeJS.ProcessEnv {
  return {
    ...env,
    KAFKA_TOPIC_PREFIX: `${env['KAFKA_TOPIC_PREFIX'] ?? ''}${SECOND_VENUE}.`,
    VENUE_SOURCE: 'SIM-B',
    VENUE_GROUP_ID: 'simulated-venue-b',
    VENUE_CONTROL_PORT: String(ports.secondControl),
    QUOTE_FEED_HOST: '127.0.0.1',
    QUOTE_FEED_PORT: String(ports.secondFeed),
  };
}

/** Makes it the fallback for all orders, unless a rule has a list already. */
export async function listSecondVenue(pool: Pool): Promise<void> {
  if ((await listTradingRules(pool)).some(({ venues }) => venues !== undefined)) return;
  await applyRuleChange(
    pool,
    { venues: [MAIN_VENUE, SECOND_VENUE], reason: 'two simulated venues' },
    'tekil start',
  );
}
