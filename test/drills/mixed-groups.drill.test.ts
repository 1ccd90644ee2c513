import { setTimeout as sleep } from 'node:timers/promises';
import { importSamples } from '../../src/db/trading/instruments';
import { packageRoot } from '../../src/platform/package-root';
import { buildRelease } from '../cluster/versions';
import { anInstrument } from '../money/funded-account';
import { TwoReleases } from '../releases/two-releases';
import { TESTER } from '../support/author';
import { SYMBOL } from '../support/system';
import { waitFor } from '../support/wait-for';

/**
 * Brackets with the real processes of 0.5.0, whose workflows send a group's orders, and of today, which send them from PostgreSQL.
 * TEKIL_TEST_ORDERS is their number. TEKIL_TEST_RELEASE can name a built checkout of 0.5.0.
 */

const BRACKETS = Number(process.env['TEKIL_TEST_ORDERS'] ?? 30);
const BRACKET = {
  ...{ symbol: SYMBOL, side: 'buy', quantity: '1' },
  entry: { type: 'limit', limitPrice: '1.08', timeInForce: 'gtc' },
  stopLoss: { stopPrice: '0.5' },
  takeProfit: { limitPrice: '2' },
};
const RETRY_AFTER_MS = 1_000;
/** An exit that has missed its time is asked about first. */
const DEADLINE_MS = 180_000;

/** From now on a command stays as it is, as if its publisher had died. Only the claims that `released_groups` names get through. */
const HOLD_COMMANDS = `
  create table released_groups (group_id text);
  create function hold_command() returns trigger language plpgsql as $$
  begin
    if old.claims = 0 and exists (select from orders join released_groups using (group_id) where id = old.order_id) then
      return new;
    end if;
    return null;
  end $$;
  create trigger hold_command before update on group_commands for each row execute function hold_command()`;

const today = packageRoot();
let released: string;
let tekil: TwoReleases;

beforeAll(async () => {
  released = process.env['TEKIL_TEST_RELEASE'] ?? (await buildRelease('0.5.0'));
}, 900_000);
beforeEach(async () => {
  tekil = await TwoReleases.start();
  await importSamples(tekil.system.database.pool, [anInstrument(SYMBOL, { stopOrders: 'stop' })], TESTER);
});
afterEach(() => tekil.stop());

async function rowsOf<T extends object>(text: string, ...values: unknown[]): Promise<T[]> {
  return (await tekil.system.database.pool.query<T>(text, values)).rows;
}

const countOf = async (table: string): Promise<number> => (await rowsOf(`select from ${table}`)).length;

/** Places brackets at the running APIs in turn, each for an account of its own, and waits until their entries rest. */
async function placeBrackets(name: string, count: number): Promise<string[]> {
  const groups = Array.from({ length: count }, (_, index) => `${name}-${index}`);
  for (const [index, groupId] of groups.entries()) {
    const { apiKey } = await tekil.system.client();
    await waitFor(`${groupId} to be accepted`, async () => {
      const response = await fetch(`${tekil.apiUrls[index % tekil.apiUrls.length]}/v1/order-groups`, {
        method: 'POST',
        headers: { authorization: `Bearer ${apiKey}`, 'content-type': 'application/json' },
        body: JSON.stringify({ groupId, ...BRACKET }),
      });
      const text = await response.text();
      if (response.status === 201) return true;
      await sleep(RETRY_AFTER_MS);
      throw new Error(text);
    });
  }
  await waitFor(
    'the entries to rest',
    async () => (await countOf(`orders where status = 'PENDING_NEW'`)) === 0,
  );
  return groups;
}

async function fillEntries(groups: readonly string[]): Promise<void> {
  for (const groupId of groups) await tekil.venue.trade(`${groupId}:entry:1`);
}

/** The commands that the venue has got for a group, such as `sl NEW_ORDER`. */
function atVenue(groupId: string): string[] {
  return [...tekil.venue.ledger]
    .filter(([id]) => id.startsWith(`${groupId}:`))
    .map(([id, { commands }]) => `${id.split(':')[1]} ${commands.join()}`);
}

/** The venue has each order of these groups once, and Tekil knows that. */
async function expectProtection(groups: readonly string[]): Promise<void> {
  const read = () =>
    rowsOf<{ open: string | null }>(
      `select g.group_id as "groupId", g.progress ->> 'protectedQuantity' as protected, g.progress -> 'attention' as attention,
              (select string_agg(group_role || ' ' || status, ', ' order by group_role) from orders
               where group_id = g.group_id and status in ('PENDING_NEW', 'UNACKNOWLEDGED', 'NEW')) as open
       from order_groups g where g.group_id = any ($1) order by array_position($1, g.group_id)`,
      groups,
    );
  const open = 'stopLoss NEW, takeProfit NEW';
  const expected = groups.map((groupId) => ({ groupId, protected: '1', attention: [], open }));
  const agrees = async (): Promise<true> => {
    expect(await read()).toEqual(expected);
    return true;
  };
  await waitFor('the exits to rest', agrees, DEADLINE_MS).catch(agrees);
  expect(groups.map(atVenue)).toEqual(groups.map(() => ['entry NEW_ORDER', 'sl NEW_ORDER', 'tp NEW_ORDER']));
  expect(await rowsOf('select client_order_id, attention from orders where attention is not null')).toEqual(
    [],
  );
}

const awaitHandOvers = () =>
  waitFor(
    'the stored commands to be handed over',
    async () => (await countOf('group_commands')) === 0,
    DEADLINE_MS,
  );

test('brackets get each exit once while both releases run', async () => {
  await Promise.all([tekil.run(released), tekil.run(today)]);
  const groups = await placeBrackets('both', BRACKETS);
  await fillEntries(groups);
  await expectProtection(groups);
  await awaitHandOvers();
  await expectProtection(groups);
});

test('stops that are stored, claimed or sent rest once after going back to 0.5.0, and after the next upgrade', async () => {
  const stopToday = await tekil.run(today);
  const count = Math.ceil(BRACKETS / 3);
  const [stored, claimed, sent] = [
    await placeBrackets('stored', count),
    await placeBrackets('claimed', count),
    await placeBrackets('sent', count),
  ];
  const groups = [...stored, ...claimed, ...sent];
  await awaitHandOvers();
  await tekil.system.database.pool.query(HOLD_COMMANDS);
  await fillEntries(groups);
  await waitFor('the stops to be stored', async () => (await countOf('group_commands')) === groups.length);
  await stopToday();

  // Without fill-bridge, the acknowledgements stay in Kafka, and these stops get no workflows.
  await rowsOf('insert into released_groups select unnest($1::text[])', sent);
  const publisher = await tekil.system.start('order-worker');
  await waitFor('some stops to be sent', () => sent.every((groupId) => atVenue(groupId).length > 1));
  await publisher.kill();
  await rowsOf('drop trigger hold_command on group_commands');
  await rowsOf(
    'update group_commands set tries = 1, claims = 1 where order_id in (select id from orders where group_id = any ($1))',
    claimed,
  );
  expect([...stored, ...claimed].flatMap(atVenue)).not.toContain('sl NEW_ORDER');

  const stopReleased = await tekil.run(released);
  await expectProtection(groups);
  await stopReleased();

  // Today's processes find the commands that they had stored.
  expect(await countOf('group_commands')).toBe(groups.length);
  await tekil.run(today);
  await awaitHandOvers();
  await expectProtection(groups);
});
