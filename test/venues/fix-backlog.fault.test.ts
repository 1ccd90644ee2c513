import { NotSentError } from '../../src/venues/kit';
import { anIdentifiedCommand } from './venue-commands';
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
    expect(tekil.log.join()).toContain('"msg":"the FIX line is down"');
    await expect(session.checkReady()).rejects.toThrow('the FIX line is down');

    // Each try would read the order's history, and so delay the reports.
    const send = jest.spyOn(session, 'send');
    const cancel = { ...resting, command: 'CANCEL' } as const;
    await expect(tekil.adapter.send(anIdentifiedCommand(cancel))).rejects.toThrow(NotSentError);
    expect(send).not.toHaveBeenCalled();

    // As if a message had been on its way to the engine.
    session.state.isUp = true;
    const heartbeat = session.send(new Map([[35, '0']]), '2100-01-01T00:00:00Z', 'command');
    await expect(heartbeat).rejects.toThrow('the FIX line is down, or it is too late');
    session.state.isUp = false;

    await tekil.send(cancel);
    await tekil.query('delete from held');
    await tekil.waitForType(order, 'FILL');
    await line.arrival('F', cancel);
  });
});

describe('an answer that is stored after its connection has ended', () => {
  useSession('restart', { numbers: 'restart' });

  test('still counts for its question', async () => {
    const { adapter, log } = line.tekil;
    const order = await line.open('instead');
    const replace = await line.replace(order, '20');
    line.report(order, '150=4|39=4|14=0');
    await line.arrival('H', order);
    line.report(order, '150=I|39=4|14=0');
    await line.arrival('H', replace);
    const check = jest.spyOn(adapter.checks, 'journal').mockRejectedValue(new Error('no lock'));
    line.report(replace, '37=NONE|150=I|39=8|103=5|14=0');
    await waitFor('the answer', () => check.mock.calls.length > 0);
    line.venue.cut();
    await waitFor('the end of the line', () => log.join().includes('"msg":"the FIX line is down"'));
    check.mockRestore();
    await line.tekil.waitForType(order, 'CANCELLED');
    expect(line.typesOf(order)).toEqual(['NEW', 'REPLACE_REJECTED', 'CANCELLED']);
  });
});

describe('a burst of messages to the venue', () => {
  const BURST = 300;
  useSession('keep', { maxMessagesPerSecond: 10_000 });
  beforeAll(() =>
    line.tekil.query(`
      create table slow ();
      create function delay() returns trigger language plpgsql as $$
        begin perform pg_sleep(0.1) from public.slow; return null; end $$;
      create trigger delay after insert on journal.messages execute function delay()`),
  );

  /** Resolves once the burst is under way. `outcomes` grows by `sent` or the name of an error for each message. */
  async function startBurst(): Promise<{ outcomes: string[]; end: Promise<unknown> }> {
    await line.tekil.query('insert into slow default values');
    const outcomes: string[] = [];
    const send = async (): Promise<void> => {
      const sending = line.tekil.adapter.line.send(new Map([[35, '0']]), '2100-01-01T00:00:00Z', 'command');
      outcomes.push(
        await sending.then(
          () => 'sent',
          (error: unknown) => (error as Error).name,
        ),
      );
    };
    const end = Promise.all(Array.from({ length: BURST }, send));
    await waitFor('the burst to begin', () => outcomes.length > 10);
    return { outcomes, end };
  }

  test('does not hold up its reports', async () => {
    const [first, second] = [await line.open('first'), await line.open('second')];
    const { outcomes, end } = await startBurst();
    // The adapter asks the engine which message is meant.
    line.venue.send('3', '45=1|58=refused');
    line.report(first, `17=first|${TRADE}`);
    line.report(second, `17=second|${TRADE}`);
    await line.tekil.waitForType(second, 'FILL');
    expect(outcomes.length).toBeLessThan(BURST);
    await line.tekil.query('delete from slow');
    await end;
  });

  test('ends when the adapter stops, and the rest counts as not sent', async () => {
    const { outcomes, end } = await startBurst();
    const before = outcomes.length;
    await line.tekil.adapter.line.stop();
    await end;
    // A few leave while the engine learns of the stop. One that went on until its time limit would send about 30.
    expect(outcomes.lastIndexOf('sent') - before).toBeLessThan(20);
    expect(new Set(outcomes)).toEqual(new Set(['sent', 'NotSentError']));
  });
});
