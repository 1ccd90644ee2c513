import type { Pool } from 'pg';
import type { ExecutionEvent } from '../../contracts/execution-event';
import { orderWorkflowId } from '../../domain/order';
import type { Logger } from '../../platform/logger';
import { repeat, type Repetition } from '../../platform/repeat';
import { recordMark } from '../../platform/tracing';

/** An execution that the journal already has. */
export interface RepeatedReport {
  readonly event: ExecutionEvent;
  readonly digest: string;
}

const INTERVAL_MS = 1_000;
/** Maximum number of entries of each kind that wait for PostgreSQL. */
const MAX_WAITING = 20_000;

const STORE = `
  with sent as (
    insert into sent_messages (command_id, sent_at, raw)
    select s.id, s.at, s.raw from json_to_recordset($1::json) as s (id text, at timestamptz, raw text),
      lateral (select from commands where id = s.id offset 0) known
    on conflict (command_id, sent_at) do nothing
  )
  insert into repeated_reports as r (report_number, count, last_at)
  select known.number, count(*), max(c.at) from json_to_recordset($2::json) as c (digest text, at timestamptz),
    lateral (select number from reports where digest = c.digest offset 0) known
  group by known.number
  on conflict (report_number) do update set count = r.count + excluded.count, last_at = excluded.last_at`;

/** Keeps sent messages and repeated reports for people to read. It writes once a second, so no order or fill waits for it. */
export class TrafficLog {
  readonly #pool: Pool;
  readonly #logger: Logger;
  readonly #sent: object[] = [];
  readonly #repeated: object[] = [];
  readonly #writing: Repetition;
  #dropped = 0;

  constructor(pool: Pool, logger: Logger) {
    this.#pool = pool;
    this.#logger = logger;
    this.#writing = repeat(() => this.#write(), INTERVAL_MS);
  }

  /** @param id of the command */
  addSent(id: string, raw: string): void {
    this.#add(this.#sent, { id, raw });
  }

  addRepeated({ event, digest }: RepeatedReport): void {
    this.#add(this.#repeated, { digest });
    recordMark(orderWorkflowId(event), `duplicate ${event.type}`, {
      'tekil.duplicate': true,
      'tekil.execution': event.executionId,
    });
  }

  async stop(): Promise<void> {
    await this.#writing.stop();
    await this.#write();
  }

  #add(list: object[], entry: object): void {
    if (list.length < MAX_WAITING) list.push({ ...entry, at: new Date().toISOString() });
    else this.#dropped += 1;
  }

  /** A failed write isn't repeated, because it may have been committed, and would count twice. */
  async #write(): Promise<void> {
    const [sent, repeated, dropped] = [this.#sent.splice(0), this.#repeated.splice(0), this.#dropped];
    this.#dropped = 0;
    if (dropped > 0) this.#logger.warn({ dropped }, 'too many sent messages and repeated reports to record');
    if (sent.length + repeated.length === 0) return;
    try {
      await this.#pool.query(STORE, [JSON.stringify(sent), JSON.stringify(repeated)]);
    } catch (error) {
      const counts = { sent: sent.length, repeated: repeated.length };
      this.#logger.warn(
        { err: error, ...counts },
        'sent messages and repeated reports could not be recorded',
      );
    }
  }
}
