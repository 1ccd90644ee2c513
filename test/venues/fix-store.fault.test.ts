import { waitFor } from '../support/wait-for';
import { awaitFills, fill, place, tekil, venue } from './resending-venue';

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
