import { NotSentError } from '../../src/venues/kit';
import { anIdentifiedCommand } from '../support/venue-commands';
import { waitFor } from '../support/wait-for';
import { line, TRADE, useSession } from './fix-session';

describe('a connection that the venue closes while its reports wait for the journal', () => {
  useSession('restart', { numbers: 'restart', heartbeatSeconds: 300 });

  test('counts as down, and takes no more commands', async () => {
    const { tekil } = line;
    const resting = await line.open('resting');
    const order = await line.open('backlog');
    await tekil.query(`
      create table held as select;
      create function hold() returns trigger language plpgsql as $$
        begin while exists (select from public.held) loop perform pg_sleep(0.05); end loop; return null; end $$;
      create trigger hold before insert on journal.reports execute function hold()`);
    line.report(order, `17=backlog|${TRADE}`);
    const waiting = `select from pg_stat_activity where datname = current_database() and wait_event = 'PgSleep'`;
    await waitFor('the fill to wait', async () => (await tekil.query(waiting)).length > 0);
    line.venue.cut();
    const connections = () => tekil.log.filter((text) => text.includes('MINA session created')).length;
    await waitFor('the next connection', () => connections() > 1);
    const { line: session } = tekil.adapter;
    expect(session.state).toMatchObject({ isUp: false, logons: 1 });
    expect(tekil.log.join()).toContain('the FIX connection is closed');
    await expect(session.checkReady()).rejects.toThrow('the FIX line is down');

    // Each try would read the order's history, and so delay the reports.
    const send = jest.spyOn(session, 'send');
    const cancel = { ...resting, command: 'CANCEL' } as const;
    await expect(tekil.adapter.send(anIdentifiedCommand(cancel))).rejects.toThrow(NotSentError);
    expect(send).not.toHaveBeenCalled();

    // As if a message had been on its way to the engine.
    session.state.isUp = true;
    const heartbeat = session.send(new Map([[35, '0']]), '2100-01-01T00:00:00Z', false);
    await expect(heartbeat).rejects.toThrow('the FIX line is down, or it is too late');
    session.state.isUp = false;

    await tekil.send(cancel);
    await tekil.query('delete from held');
    await tekil.waitForType(order, 'FILL');
    await line.arrival('F', cancel);
  });
});

describe('a burst of messages to the venue', () => {
  useSession('keep', { maxMessagesPerSecond: 10_000 });

  test('does not hold up its reports', async () => {
    const { tekil } = line;
    const [first, second] = [await line.open('first'), await line.open('second')];
    await tekil.query(`
      create table slow as select;
      create function delay() returns trigger language plpgsql as $$
        begin perform pg_sleep(0.1) from public.slow; return null; end $$;
      create trigger delay after insert on journal.messages execute function delay()`);
    let sent = 0;
    const burst = Array.from({ length: 300 }, async () => {
      await tekil.adapter.line.send(new Map([[35, '0']]), '2100-01-01T00:00:00Z', false);
      sent += 1;
    });
    await waitFor('the burst to begin', () => sent > 3);
    line.report(first, `17=first|${TRADE}`);
    line.report(second, `17=second|${TRADE}`);
    await tekil.waitForType(second, 'FILL');
    expect(sent).toBeLessThan(burst.length);
    await tekil.query('delete from slow');
    await Promise.all(burst);
  });
});
