// runs: waiting
import { aCommand } from './venue-commands';
import { waitFor } from '../support/wait-for';
import { idOf } from './fix-session';
import { awaitFills, fill, place, received, tekil, venue } from './resending-venue';

/** Makes PostgreSQL refuse a change until it has been tried three times, which is more than one retry. */
async function refuse(name: string, change: string, condition: string): Promise<void> {
  await tekil.query(`
    create sequence ${name};
    create function ${name}() returns trigger language plpgsql as $$
      begin if nextval('public.${name}') <= 3 then raise 'refused'; end if; return new; end $$;
    create trigger ${name} before ${change} for each row when (${condition}) execute function ${name}()`);
}

const triesOf = async (name: string) =>
  (await tekil.query(`select last_value::int from ${name}`))[0]!['last_value'];

test('a fill that the line has lost is booked, although the first ResendRequest cannot be stored', async () => {
  const order = await place('lost');
  await refuse('requests', 'insert on journal.messages', String.raw`new.message like e'%\00135=2\001%'`);
  venue.cut();
  fill(order, 1);
  await awaitFills(order, 1);
  expect(await triesOf('requests')).toBe(4);
});

test("the session goes on if the venue's reset of the numbers cannot be stored at first", async () => {
  const order = await place('reset');
  const { state } = tekil.adapter.line;
  const { logons } = state;
  await refuse('resets', 'update on journal.sessions', 'new.creation_time <> old.creation_time');
  venue.resetsAtLogon = true;
  venue.cut();
  await waitFor('the next logon', () => state.logons > logons || state.halted);
  expect(state.halted).toBeUndefined();
  fill(order, 1);
  await awaitFills(order, 1);
  expect(await triesOf('resets')).toBe(4);
});

test('an order whose write hangs until its sendBy, and then fails, is not sent', async () => {
  const sendBy = new Date(Date.now() + 8_000).toISOString();
  await tekil.query(String.raw`
    create function hang() returns trigger language plpgsql as $$
      begin if now() < '${sendBy}' then perform pg_sleep_until('${sendBy}'); raise 'refused'; end if; return new; end $$;
    create trigger hang before insert on journal.messages for each row
      when (new.message like e'%\00135=D\001%') execute function hang()`);
  const order = aCommand({ clientOrderId: 'late', timeInForce: 'gtc', sendBy });
  const isAtVenue = () => received.some((message) => message[35] === 'D' && message[11] === idOf(order));
  await tekil.send(order);
  await waitFor('its end', () => tekil.executionsOf(order).length > 0 || isAtVenue());
  expect([isAtVenue(), tekil.executionsOf(order)]).toMatchObject([false, [{ type: 'EXPIRED' }]]);
});
