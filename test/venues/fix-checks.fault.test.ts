import type { VenueCommand } from '../../src/contracts/venue-command';
import { aCheck } from './venue-commands';
import { waitFor } from '../support/wait-for';
import { idOf, line, TRADE, useSession } from './fix-session';

// With these settings, an ordinary answer derives trades, and "unknown order" ends an order.
useSession('restart', { numbers: 'restart', remembersOrders: true });

const answerOf = (order: VenueCommand) => line.tekil.waitForType(order, 'CHECKED' as never);

/** An acknowledged order whose check has reached the venue. */
async function setup(name: string): Promise<VenueCommand> {
  const order = await line.open(name);
  await line.tekil.send(aCheck(order));
  await line.arrival('H', order);
  return order;
}

test.each([
  ['ahead', '150=I|39=2|14=10|6=1.08', 'FILLED', '10'],
  ['live', '150=I|39=0|14=0', 'LIVE', '0'],
  ['cancelled', '150=I|39=4|14=3|6=1.08', 'CANCELLED', '3'],
  ['unknown', '150=I|39=8|103=5', 'UNKNOWN', '0'],
  ['rejected', '150=8|39=8|58=too many requests', 'UNKNOWN', '0'],
  ['resent', '97=Y|150=I|39=8', 'UNKNOWN', '0'],
  ['denied', '150=I|39=8|58=try again', 'UNKNOWN', '0'],
])(
  'the answer "%s" is only passed on, and a late fill counts once',
  async (name, fields, orderStatus, total) => {
    const order = await setup(name);
    line.report(order, fields);
    expect(await answerOf(order)).toMatchObject({ orderStatus, cumulativeQuantity: total });
    line.report(order, `17=${name}|${TRADE}`);
    await line.tekil.waitForType(order, 'FILL');
    expect(line.typesOf(order)).toEqual(['NEW', 'CHECKED', 'FILL']);
    expect(
      await line.tekil.query('select from journal.reports where order_id = $1', [idOf(order)]),
    ).toHaveLength(2);
  },
);

test('a refused check is not quarantined, whether or not the refusal names its order', async () => {
  const order = await setup('refused');
  line.venue.send('j', '372=H|380=8|58=too many requests');
  line.venue.send('j', `372=H|379=${idOf(order)}|380=8|58=too many requests`);
  await line.open('after-refusal');
  expect(await line.tekil.query('select from journal.reports where fault is not null')).toEqual([]);
});

test('"cancelled" across a replacement ends nothing', async () => {
  const order = await setup('crossed');
  const replacement = await line.replace(order, '8');
  line.report(order, '150=I|39=4|14=0');
  line.report(replacement, '150=5|39=0|38=8|14=0');
  await line.tekil.waitForType(order, 'REPLACED');
  expect(line.typesOf(order)).toEqual(['NEW', 'CHECKED', 'REPLACED']);
  expect(line.received('H', replacement)).toEqual([]);
});

test('a status request is answered after a check that the venue has ignored', async () => {
  const order = await setup('ignored');
  await line.tekil.send({ ...order, command: 'STATUS_REQUEST' });
  for (const count of [2, 3]) {
    await waitFor('the request', () => line.received('H', order).length === count);
    line.report(order, '150=I|39=2|14=10|6=1.08');
  }
  expect(await line.tekil.waitForType(order, 'STATUS')).toMatchObject({ orderStatus: 'FILLED' });
  expect(await line.tekil.waitForType(order, 'FILL')).toMatchObject({ quantity: '10' });
});

test('a copy of an answer neither ends the order nor contradicts a later fill', async () => {
  const order = await setup('copies');
  const fill = '150=F|39=1|32=4|31=1.08';
  const messages = [
    '150=I|39=8',
    '150=I|39=8',
    `17=a|${fill}|14=4`,
    '97=Y|150=I|39=0|14=0',
    `17=b|${fill}|14=8`,
  ];
  for (const fields of messages) line.report(order, fields);
  await waitFor('the reports', () => line.typesOf(order).length >= 4);
  expect(line.typesOf(order)).toEqual(['NEW', 'CHECKED', 'FILL', 'FILL']);
});

test("a refused check does not take the answer to the adapter's own status request", async () => {
  const order = await setup('own');
  line.venue.send('j', `372=H|379=${idOf(order)}|380=8`);
  line.report(order, '150=8|39=0|103=6');
  await waitFor('the request', () => line.received('H', order).length === 2);
  line.report(order, '150=I|39=4|14=0');
  await waitFor('the answer', () => line.typesOf(order).length === 2);
  expect(line.typesOf(order)).toEqual(['NEW', 'CANCELLED']);
});

test('the engine deletes old status requests and heartbeats, and no order', async () => {
  const [{ next }] = (await line.tekil.query('select outgoing_seqnum as next from journal.sessions')) as [
    { next: number },
  ];
  await line.tekil.query(`
    insert into journal.messages
    select beginstring, sendercompid, sendersubid, senderlocid, targetcompid, targetsubid, targetlocid, session_qualifier,
           ${next} + place - 10000, concat(chr(1), '35=', type, chr(1))
    from journal.sessions, (values (1, 'H'), (2, 'D'), (3, '0'), (4, '1')) as old (place, type)`);
  for (const name of ['first', 'second', 'third', 'fourth', 'fifth']) await line.open(name);
  expect(await line.tekil.query('select message from journal.messages where msgseqnum < 0')).toEqual([
    { message: '\u000135=D\u0001' },
  ]);
});
