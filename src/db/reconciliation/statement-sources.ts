import { mergeFormats, type SourceFormat } from '../../files/statements/statement-answers';
import { firstRow, type Queryable } from '../pool';

export type { SourceFormat };

export async function findSourceFormat(queryable: Queryable, source: string): Promise<SourceFormat> {
  const row = await firstRow<SourceFormat>(queryable, {
    text: `select answers as "answers", learned as "learned" from statement_sources where source = $1::text`,
    values: [source],
  });
  return row ?? { answers: {}, learned: {} };
}

/** Adds to what is known about a source. */
export async function keepSourceFormat(
  queryable: Queryable,
  source: string,
  { answers, learned, by }: SourceFormat & { readonly by: string },
): Promise<void> {
  if (Object.keys(answers).length + Object.keys(learned).length === 0) return;
  const known = await findSourceFormat(queryable, source);
  await queryable.query({
    text: `
      insert into statement_sources (source, answers, learned, changed_by)
      values ($1::text, $2::jsonb, $3::jsonb, $4::text)
      on conflict on constraint statement_sources_pkey do update
      set answers = excluded.answers, learned = excluded.learned, changed_by = excluded.changed_by, changed_at = now()
      where (statement_sources.answers, statement_sources.learned) is distinct from (excluded.answers, excluded.learned)`,
    values: [
      source,
      JSON.stringify(mergeFormats(known.answers, answers)),
      JSON.stringify({ ...known.learned, ...learned }),
      by,
    ],
  });
}
