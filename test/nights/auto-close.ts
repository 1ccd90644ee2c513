import { setAutoClose } from '../../src/db/closing-days/auto-close';
import { closeDueDays } from '../../src/db/closing-days/close-due-days';
import { beginRun } from '../../src/db/closing-days/due-closings';
import { findAutoClose } from '../../src/db/closing-days/waits';
import { createApiKey } from '../../src/db/operators/api-keys';
import { DAY_FEED, numberDayEvents } from '../../src/db/reconciliation/day-events';
import type { DayEvent } from '../../src/contracts/closing-days';
import { waitText } from '../../src/domain/closing-days';
import { TESTER } from '../support/author';
import { Client, type Broker } from './broker';

/** The schedule `close-days` of a firm in the past, at the firm's time. */
export class Closer {
  readonly broker: Broker;

  constructor(broker: Broker) {
    this.broker = broker;
  }

  choose(change: { afterMinutes?: number; awaits?: string[] } | 'off' = {}) {
    const wanted = change === 'off' ? undefined : { afterMinutes: 0, awaits: [], ...change };
    return setAutoClose(this.broker.pool, wanted, TESTER, this.broker.calendar);
  }

  /** Returns the number of statements. */
  async run(goesOn = () => true): Promise<number> {
    const { pool, calendar } = this.broker;
    return (await closeDueDays(pool, await beginRun(pool), calendar, goesOn)).statements;
  }

  async waits(): Promise<string[]> {
    return (await findAutoClose(this.broker.pool, this.broker.calendar))!.waits.map(waitText);
  }

  /** The stored reports, as `ACCOUNT DAY`. */
  async closed(): Promise<string[]> {
    const { rows } = await this.broker.pool.query<{ key: string }>(
      `select account_id || ' ' || day as key from day_reports order by account_id, day`,
    );
    return rows.map(({ key }) => key);
  }

  async events(afterNumber = 0): Promise<DayEvent[]> {
    await numberDayEvents(this.broker.pool);
    return (await DAY_FEED.list(this.broker.pool, { afterNumber, limit: 10_000 })) as DayEvent[];
  }

  /** A client with a name, and 10,000 USD from that time on. */
  async saver(accountId: string, time: string): Promise<Client> {
    const client = new Client(this.broker.pool, accountId);
    await createApiKey(this.broker.pool, accountId);
    await client.deposit('10000', 'USD', time);
    return client;
  }

  /** One that also holds a position from that time on. */
  async holder(accountId: string, time: string, symbol = 'EURUSD'): Promise<Client> {
    const client = await this.saver(accountId, time);
    await client.join('retail', time);
    await client.trade(symbol, '10', '1.1', time);
    return client;
  }
}
