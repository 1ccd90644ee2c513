import type { VenueCommand } from '../../src/contracts/venue-command';
import { waitFor } from '../support/wait-for';
import { idOf, line, useSession } from './fix-session';

/** A venue that replaces an order by cancelling it, and whose answers show that half for a while. */

useSession('keep', {});

const HALF = '150=4|39=4|14=0';
const LAGGING = '150=I|39=4|14=0';

const doubtsOf = (order: VenueCommand) =>
  line.tekil.query(
    `select statement #>> '{doubt,text}' as text, statement #>> '{doubt,cancelledAfter}' is not null as "isOfCancel" from journal.reports
     where order_id = $1 and statement #>> '{doubt,text}' like '%only to replace it'`,
    [idOf(order)],
  );

/** @param ageSeconds negative so that the replacement is still young on a slow machine */
async function cancelHalf(name: string, ageSeconds: number) {
  const order = await line.open(name);
  const replacement = await line.replace(order, '19');
  await line.tekil.query(
    `update journal.commands set content = content::jsonb || jsonb_build_object('sentAt', $2::text) where id = $1`,
    [idOf(replacement), new Date(Date.now() - ageSeconds * 1_000).toISOString()],
  );
  line.report(order, HALF);
  return { order, replacement };
}

test('an order that was cancelled while its replacement was lost ends', async () => {
  const { order, replacement } = await cancelHalf('lost', 16);
  await line.arrival('H', order);
  line.report(order, LAGGING);
  await line.arrival('H', replacement);
  expect(line.typesOf(order)).toEqual(['NEW']);
  line.report(order, LAGGING);
  await line.tekil.waitForType(order, 'CANCELLED');
});

test('an order stays open while the venue may still be entering its replacement', async () => {
  const { order, replacement } = await cancelHalf('slow', -60);
  for (const asked of [order, replacement]) {
    await line.arrival('H', asked);
    line.report(order, LAGGING);
  }
  line.report(replacement, '150=5|39=0|38=19|14=0');
  await line.tekil.waitForType(order, 'REPLACED');
  expect(line.typesOf(order)).toEqual(['NEW', 'REPLACED']);
});

async function replaced(name: string): Promise<VenueCommand> {
  const order = await line.open(name);
  line.report(await line.replace(order, '19'), '150=5|39=0|38=19|14=0');
  await line.tekil.waitForType(order, 'REPLACED');
  return order;
}

test('a second cancel with the same ExecID is a new doubt, and a copy is none', async () => {
  const order = await replaced('same-id');
  for (const second of [1, 1, 2]) line.report(order, `17=0|60=20260314-09:00:0${second}|${HALF}`);
  const doubts = await waitFor('the last doubt', async () => {
    const found = await doubtsOf(order);
    return JSON.stringify(found).includes('09:00:02') && found;
  });
  expect(doubts).toMatchObject([{ isOfCancel: true }, { isOfCancel: true }]);
});

test("the order's end does not settle a cancel that states a trade", async () => {
  const order = await replaced('with-trade');
  line.report(order, '150=D|39=4|32=4|31=1.08|14=0');
  expect(await waitFor('the doubt', async () => (await doubtsOf(order))[0])).toMatchObject({
    isOfCancel: false,
  });
});
