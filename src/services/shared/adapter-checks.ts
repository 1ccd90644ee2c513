import type { Config } from '../../config/config';
import type { Venue } from '../../contracts/venues';
import type { Pool } from '../../db/pool';
import { venueTopics } from '../../kafka/topics';
import type { CheckResult } from '../../platform/check-result';
import { failureText } from '../../platform/failure-text';
import { checkReadiness } from '../../venues/kit/readiness';

/** Judges a venue by what its adapter has stored. Returns undefined if none has, or if order-worker checks the venue's health. */
export async function checkAdapter(
  { KAFKA_TOPIC_PREFIX: prefix }: Pick<Config, 'KAFKA_TOPIC_PREFIX'>,
  journals: Pool,
  { name, health }: Pick<Venue, 'name' | 'health'>,
): Promise<CheckResult | undefined> {
  if (health !== 'unknown') return undefined;
  try {
    const result = await checkReadiness(journals, venueTopics(prefix, name).venueCommands);
    return result?.state === 'FAILED' ? { ...result, headline: `Venue ${name}: adapter not ready` } : result;
  } catch (error) {
    const detail = `the journals could not be read: ${failureText(error)}; check VENUE_DATABASE_URL`;
    return { state: 'FAILED', detail };
  }
}
