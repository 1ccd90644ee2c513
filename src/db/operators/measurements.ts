import { VERSION } from '../../platform/version';
import { firstRow, type Queryable } from '../pool';

/** The series of a gauge. */
export type GaugeValues = [labels: Partial<Record<string, string | number>>, value: number][];

/** The gauges of each sample that has succeeded, by its name. */
export type Measurements = Record<string, GaugeValues[]>;

export interface StoredMeasurements {
  readonly samples: Measurements;
  readonly ageMs: number;
}

/** Finds what another process of this release has measured within `maxAgeMs`. */
export function findMeasurements(
  queryable: Queryable,
  processId: string,
  maxAgeMs: number,
): Promise<StoredMeasurements | undefined> {
  return firstRow<StoredMeasurements>(queryable, {
    text: `
      select samples as "samples", date_part('epoch', now() - taken_at) * 1000 as "ageMs" from measurements
      where release = $1::text and taken_by <> $2::uuid and taken_at between now() - $3::float8 * interval '1 ms' and now()`,
    values: [VERSION, processId, maxAgeMs],
  });
}

/** The commit waits for no disk or standby, because lost measurements are taken again. */
export async function storeMeasurements(
  queryable: Queryable,
  processId: string,
  samples: Measurements,
): Promise<void> {
  await queryable.query({
    text: `
      insert into measurements (release, taken_by, taken_at, samples)
      select $1::text, $2::uuid, now(), $3::json from set_config('synchronous_commit', 'off', true)
      on conflict (release) do update set taken_by = excluded.taken_by, taken_at = excluded.taken_at, samples = excluded.samples`,
    values: [VERSION, processId, JSON.stringify(samples)],
  });
}
