import type { Pool } from 'pg';
import { millisecondsOf, readTopic, type Evidence, type Message, type Row } from './evidence';
import type { Case } from './judge';
import { mayLackReports, settlesProfit } from './money';
import type { SwapRate } from './night-amounts';
import { FIRM } from './night-terms';
import type { Trade } from './positions';
import type { SentQuote } from './readings';

type Texts<Name extends string> = Readonly<Record<Name, string>>;
type Published<T> = T & { readonly publishedMs: number };

export type Price = Texts<'symbol' | 'price'>;

export interface Entry extends Texts<'account' | 'currency' | 'kind' | 'source' | 'reference' | 'amount'> {
  readonly occurredMs: number;
}

/** An entry of the night, as a trigger of the run has seen it. */
export interface Posting extends Texts<'account' | 'reference' | 'amount' | 'transaction'> {
  readonly postedMs: number;
  /** The database was checked after its start, and awaited no recovery. */
  readonly isComplete: boolean;
}

export interface Report {
  readonly accountId: string;
  readonly closed: object | null;
  readonly balances?: readonly Texts<'currency' | 'opening' | 'closing'>[];
  readonly valuation?: Readonly<Record<'balance' | 'unrealisedProfit' | 'equity', string | null>>;
}

/** Everything by which a night is judged. It is plain JSON, and each list has the oldest first. */
export interface Night {
  readonly day: string;
  readonly endMs: number;
  readonly trades: readonly (Trade & Texts<'account' | 'symbol'>)[];
  readonly accountsAtVenue: readonly string[];
  readonly quotes: readonly SentQuote[];
  /** The closing prices that the operator has sent. */
  readonly given: readonly Price[];
  /** When the night was published. */
  readonly openedMs: number | undefined;
  readonly prices: readonly Published<Price>[];
  readonly rates: readonly Published<SwapRate & { readonly plan?: string | undefined }>[];
  readonly entries: readonly Entry[];
  readonly postings: readonly Posting[];
  /** When the last run has ended. A further one has followed. */
  readonly lastRunMs: number;
  /** The closed report, each time that it was fetched. */
  readonly closedTexts: readonly string[];
  readonly reports: readonly Report[];
  readonly nextReports: readonly Report[];
  readonly income: readonly Texts<
    'day' | 'currency' | 'commissions' | 'swaps' | 'conversionFees' | 'charges'
  >[];
  /** The imports of the balance that the venue knows, and of a wrong one. */
  readonly statements: readonly { account: string; isRight: boolean; breaks: number }[];
}

/** While a session holds this advisory lock, a run stops between its entries and its commit. */
export const POSTING_LOCK = 7_024_533_999;

export async function tracePostings(pool: Pick<Pool, 'query'>): Promise<void> {
  await pool.query(`
    create table torture.postings (
      number integer generated always as identity, account text, reference text, amount text, transaction text, "postedMs" float8,
      "isComplete" boolean);
    create function torture.post() returns trigger language plpgsql set lock_timeout = 0 as $$
    begin
      insert into torture.postings (account, reference, amount, transaction, "postedMs", "isComplete")
      select new.account_id, new.reference, new.amount, pg_current_xact_id(), ${millisecondsOf('clock_timestamp()')}::float8,
             recovery_from is null and checked_database like concat_ws(' ', extract(epoch from pg_postmaster_start_time()), d.oid, '%')
      from event_publication, pg_database d where d.datname = current_database();
      perform pg_advisory_xact_lock_shared(${POSTING_LOCK});
      return null;
    end $$;
    create trigger trace_postings after insert on money_entries for each row
    when (new.source = '${FIRM}' and new.reference not like 'charge:%') execute function torture.post()`);
}

export async function readEntries(pool: Pick<Pool, 'query'>): Promise<Pick<Night, 'entries' | 'postings'>> {
  const entries = await pool.query<Entry>(`
    select account_id as account, currency, kind, coalesce(source, '') as source, reference, trim_scale(amount)::text as amount,
           ${millisecondsOf('occurred_at')}::float8 as "occurredMs"
    from money_entries order by recorded_at, sequence`);
  const postings = await pool.query<Posting>('select * from torture.postings order by number');
  return { entries: entries.rows, postings: postings.rows };
}

interface Action {
  readonly id: string;
  readonly action: string;
  readonly input: {
    readonly plan?: string;
    readonly rates?: readonly SwapRate[];
    readonly symbols?: readonly { symbol: string; price: string | null }[];
  };
}

/** Reads the topic of operators' actions. A repeated message counts from its first time. */
export async function readPublished(
  brokers: readonly string[],
  topic: string,
): Promise<Pick<Night, 'openedMs' | 'prices' | 'rates'>> {
  const times = new Map<Message, number>();
  const messages = await readTopic(brokers, topic, times);
  const named = (...names: string[]): Published<Action>[] =>
    messages
      .map((message) => ({ ...(message as unknown as Action), publishedMs: times.get(message)! }))
      .filter(({ action }) => names.includes(action))
      .filter((each, index, all) => all.findIndex(({ id }) => id === each.id) === index);
  return {
    openedMs: named('open night')[0]?.publishedMs,
    prices: named('open night', 'set closing prices').flatMap(({ input: { symbols = [] }, publishedMs }) =>
      symbols.flatMap(({ symbol, price }) => (price === null ? [] : { symbol, price, publishedMs })),
    ),
    rates: named('import swap rates').flatMap(({ input: { plan, rates = [] }, publishedMs }) =>
      rates.map((rate) => ({ ...rate, plan, publishedMs })),
    ),
  };
}

/**
 * The trades in the order of booking, with the quantity and price of the ledger unless a report may be missing. Other rules notice a
 * trade that isn't booked. The time is that of the first report, because the venue garbles some and repeats others with a new one.
 */
export function readTrades(
  { executions }: Evidence,
  cases: readonly Case[],
): Pick<Night, 'trades' | 'accountsAtVenue'> {
  const fills = executions.filter(({ type }) => type === 'FILL').toReversed();
  const reports = new Map(fills.map((fill) => [`${fill['source']} ${fill['executionId']}`, fill]));
  const trades = cases.flatMap((order) => {
    const { account = '', symbol = '' } = order.row;
    const inLedger = mayLackReports(order) ? [] : order.entries.flatMap((entry) => entry.trades);
    return (order.booked as readonly (Row & Trade)[]).map((fill) => {
      const report = reports.get(fill['id'] ?? '');
      const { quantity, price } = inLedger.find(({ id }) => id === report?.['executionId']) ?? fill;
      return {
        account,
        symbol,
        side: fill.side,
        sequence: fill.sequence,
        quantity,
        price,
        at: report?.['executedAt'] ?? fill.at,
      };
    });
  });
  return {
    trades: trades
      .filter(({ symbol, quantity }) => settlesProfit(symbol) && quantity !== '0')
      .toSorted((a, b) => Number(a.sequence) - Number(b.sequence)),
    accountsAtVenue: [...new Set(cases.flatMap(({ row, entries }) => entries.map(() => row['account']!)))],
  };
}
