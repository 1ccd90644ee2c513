import { escapeIdentifier, type Pool } from 'pg';
import { withAdmin } from '../../kafka/connections';
import type { ReceivedCommand } from './command-consumer';
import { adapterNameOf, listOtherGroups, readCommitted } from './consumer-groups';
import type { Progress } from './journal';
import type { IdentifiedCommand } from './journal-commands';
import type { AdapterPlace } from './rival-adapters';
import { listJournals } from './stored-messages';

interface Arrival extends Pick<ReceivedCommand, 'partition' | 'offset'> {
  readonly command: IdentifiedCommand;
}

/** How far others had read the commands: the first unread offset of each partition. */
interface Traces {
  readonly ofAdapters: ReadonlyMap<number, bigint>;
  /** Includes the groups that can't be told from an adapter, such as one without members. */
  readonly ofPossibleAdapters: ReadonlyMap<number, bigint>;
  /** True if there is another journal of which neither the content nor the offsets can be read. */
  readonly hasHiddenAdapter: boolean;
}

/**
 * Recognises the orders that another adapter took before this one, by its journal or its committed offsets. For commands from
 * before this journal, a possible adapter is enough: an order that is left alone in error waits for a person, but one that is sent
 * in error trades twice.
 */
export class Predecessors {
  readonly #place: AdapterPlace;
  readonly #beganAt: Date;
  /** Others that read later commands aren't predecessors: adapters that divide the orders all read every command. */
  readonly #succeededAt: Date;
  #traces: Traces | undefined;

  constructor(place: AdapterPlace, { beganAt, startedAt }: Progress, isExclusive: boolean) {
    this.#place = place;
    this.#beganAt = beganAt;
    this.#succeededAt = isExclusive ? startedAt : beganAt;
  }

  /** Returns the ids of the orders that another adapter has taken. @param arrivals commands of orders that this journal lacks */
  async findTaken(arrivals: readonly Arrival[]): Promise<Set<string>> {
    const firsts = [...new Map(arrivals.toReversed().map((each) => [each.command.orderId, each])).values()];
    const isEarly = ({ command }: Arrival): boolean => new Date(command.sentAt) < this.#succeededAt;
    // A resting order can be older than everything in the topic.
    const suspects = firsts.filter((each) => isEarly(each) || each.command.command !== 'NEW_ORDER');
    if (suspects.length === 0) return new Set();
    const { pool, schema: own } = this.#place;
    const journals = (await listJournals(pool)).filter(({ schema }) => schema !== own);
    const taken: string[] = [];
    for (const { schema } of journals.filter(({ isReadable }) => isReadable))
      taken.push(...(await findInJournal(pool, schema, suspects)));
    for (const arrival of suspects.filter((each) => isEarly(each))) {
      this.#traces ??= await this.#readTraces(journals);
      if (this.#wasRead(arrival, this.#traces)) taken.push(arrival.command.orderId);
    }
    return new Set(taken);
  }

  #wasRead({ command, partition, offset }: Arrival, traces: Traces): boolean {
    const isBefore = (ends: ReadonlyMap<number, bigint>): boolean =>
      BigInt(offset) < (ends.get(partition) ?? 0n);
    if (isBefore(traces.ofAdapters)) return true;
    return (
      new Date(command.sentAt) < this.#beganAt &&
      (traces.hasHiddenAdapter || isBefore(traces.ofPossibleAdapters))
    );
  }

  #readTraces(journals: Awaited<ReturnType<typeof listJournals>>): Promise<Traces> {
    const { kafka, topic, schema: own } = this.#place;
    return withAdmin(kafka, async (admin) => {
      const groups = await listOtherGroups(admin, topic, own);
      const named = journals.map(({ schema, isReadable }) => ({
        name: adapterNameOf(schema, topic),
        isReadable,
      }));
      const adapters = groups.filter((group) => named.some(({ name }) => name === group.name));
      return {
        ofAdapters: await readCommitted(admin, adapters, topic),
        ofPossibleAdapters: await readCommitted(
          admin,
          groups.filter(({ kind }) => kind !== 'other'),
          topic,
        ),
        hasHiddenAdapter: named.some(
          ({ name, isReadable }) => !isReadable && !groups.some((group) => group.name === name),
        ),
      };
    });
  }
}

/** Finds the orders of which another journal has the same NEW_ORDER, or for other commands an acknowledgement or a fill. */
async function findInJournal(pool: Pool, schema: string, arrivals: readonly Arrival[]): Promise<string[]> {
  const journal = escapeIdentifier(schema);
  const { rows } = await pool.query<{ orderId: string }>({
    text: `
      select i."orderId"
      from json_to_recordset($1::json) as i("orderId" text, "accountId" text, "clientOrderId" text, command text, "sendBy" text)
      join ${journal}.orders o on o.account_id = i."accountId" and o.client_order_id = i."clientOrderId"
      where case i.command
        when 'NEW_ORDER' then exists (select from ${journal}.commands c where c.id = o.id and c.content ->> 'sendBy' = i."sendBy")
        else exists (select from ${journal}.reports r where r.order_id = o.id and r.event ->> 'type' in ('NEW', 'FILL'))
      end`,
    values: [JSON.stringify(arrivals.map(({ command }) => command))],
  });
  return rows.map(({ orderId }) => orderId);
}
