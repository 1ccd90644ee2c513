import { aCommand, anIdentifiedCommand } from './venue-commands';
import { waitFor } from '../support/wait-for';
import { idOf, line, TRADE, useSession } from './fix-session';

const dateIn = (hours: number): Date => new Date(Date.now() + hours * 3_600_000);
const timeIn = (hours: number): string => dateIn(hours).toISOString().slice(11, 19);

describe('a session with the default settings', () => {
  const parties = { '453': [{ '448': 'me', '447': 'D', '452': '3' }] };
  useSession('keep', { fields: { A: parties, D: parties } });

  test.each([
    ['no-id', '37=V-no-id'],
    ['foreign-id', '11=BROKER-1|37=V-foreign-id'],
    ['no-time', '11=ID|60=00000000-00:00:00.000'],
    ['repeated-without-122', '43=Y|11=ID'],
    ['zero-bytes', '11=ID|41=\u0000|58=a\u0000b'],
  ])('books the fill "%s"', async (name, fields) => {
    const order = await line.open(name);
    line.venue.send('8', `${fields.replace('ID', idOf(order))}|17=${name}|${TRADE}`);
    expect(await line.tekil.waitForType(order, 'FILL')).toMatchObject({ quantity: '10', price: '1.08' });
  });

  test('keeps the order as it was sent, and counts a fill that comes again', async () => {
    const order = await line.open('repeated');
    for (let copy = 0; copy < 3; copy += 1) line.venue.send('8', `11=${idOf(order)}|17=again|${TRADE}`);
    const { readable } = await line.arrival('D', order);
    await waitFor('both to be recorded', async () => {
      expect(await line.tekil.trafficOf(order)).toMatchObject({
        sent: [{ raw: expect.stringContaining(readable) as string }],
        duplicates: [{ type: 'FILL', executionId: expect.stringContaining('again') as string, count: 2 }],
      });
      return true;
    });
  });

  test('begins each entry of a group with its first field', async () => {
    const message = await line.arrival('D', await line.open('group'));
    for (const each of [message, line.venue.logons[0]])
      expect(each?.readable).toContain('|453=1|448=me|447=D|452=3|');
  });

  test('sets a fill of another side and symbol aside, with its order', async () => {
    const order = await line.open('other');
    line.report(order, `17=other|54=2|55=GBPUSD|${TRADE}`);
    expect((await line.faultOf(order))['fault']).toContain('sell GBPUSD');
    line.report(order, '150=4|39=4');
    await line.tekil.waitForType(order, 'CANCELLED');
    expect(line.typesOf(order)).not.toContain('FILL');
  });

  test('finds a refused order by its number, also if an earlier session has used that number', async () => {
    await line.tekil.query(`
      insert into journal.messages
      select 'FIX.4.4', 'EARLIER', '-', '-', 'EXEC', '-', '-', '-', number, E'35=D\\00111=earlier\\001'
      from generate_series(1, 200) as number`);
    const order = await line.place('refused');
    line.venue.send('3', '45=no number');
    line.venue.send('3', `45=${(await line.arrival('D', order)).get(34)}|58=Geçersiz fiyat`);
    expect(await line.tekil.waitForType(order, 'REJECTED')).toMatchObject({ reason: 'Geçersiz fiyat' });
  });

  test('repeats a status request only after it has read the earlier messages of the venue', async () => {
    const order = await line.open('behind');
    const { state } = line.tekil.adapter.line;
    const ask = (attempt: number) => line.tekil.send({ ...order, command: 'STATUS_REQUEST', attempt });
    await ask(1);
    await line.arrival('H', order);
    // As if it kept reading messages that are as old as the acknowledgement.
    state.lastMessageAt = dateIn(1);
    await ask(2);
    const cancel = { ...order, command: 'CANCEL' } as const;
    await line.tekil.send(cancel);
    await line.arrival('F', cancel);
    expect(line.received('H', order)).toHaveLength(1);
    state.lastMessageAt = dateIn(-1);
    await ask(3);
    await waitFor('the second request', () => line.received('H', order).length === 2);
    line.report(order, '150=I|39=4|14=0');
    await waitFor(
      'three answers',
      () => line.typesOf(order).filter((type) => type === 'STATUS').length === 3,
    );
  });

  test('repeats a cancel that the venue asks for again, but never an order', async () => {
    const cancel = { ...(await line.open('cancelled')), command: 'CANCEL' } as const;
    const order = await line.place('asked-for');
    await line.tekil.send(cancel);
    await line.arrival('F', cancel);
    line.venue.send('2', `7=${(await line.arrival('D', order)).get(34)}|16=0`);
    await line.arrival('H', order);
    await waitFor('the second cancel', () => line.received('F', cancel).length === 2);
    expect(line.received('D', order)).toHaveLength(1);
  });

  test('books the trades of a venue that counts from 0 after a replacement, and calls a person', async () => {
    const order = await line.open('recounted');
    line.report(order, '150=F|39=1|17=R1|32=5|31=1.08|14=5');
    const replace = await line.replace(order, '12');
    line.report(replace, '150=5|39=0|38=12|14=0|151=12');
    line.report(replace, '150=F|39=1|17=R2|32=5|31=1.08|14=5');
    line.report(replace, '150=F|39=2|17=R3|32=7|31=1.08|14=12');
    const fills = () => line.tekil.executionsOf(order).filter(({ type }) => type === 'FILL');
    await waitFor('the last fill', () => fills().at(-1)?.quantity === '7');
    expect(fills().map(({ quantity }) => quantity)).toEqual(['5', '5', '7']);
    expect((await line.faultOf(order))['fault']).toContain('from 0 again');
  });

  test('keeps an order open that the venue replaces by a cancel and a new order', async () => {
    const order = await line.open('renewed');
    line.report(order, '150=F|39=1|17=N1|32=5|31=1.08|14=5');
    const replace = await line.replace(order, '19');
    line.report(order, '150=4|39=4|14=5');
    line.report(replace, '37=V-next|150=0|39=0|38=19|14=5');
    await line.tekil.waitForType(order, 'REPLACED');
    expect(line.typesOf(order)).toEqual(['NEW', 'FILL', 'REPLACED']);
    const cancel = { ...order, command: 'CANCEL' } as const;
    await line.tekil.send(cancel);
    expect((await line.arrival('F', cancel)).readable).toMatch(`|37=V-next|38=19|41=${idOf(replace)}|`);
    line.report(cancel, '150=4|39=4|14=5');
    await line.tekil.waitForType(order, 'CANCELLED');
  });

  test.each([
    ['a trade of the broker', '8', `11=BROKER-2|17=late|${TRADE}`],
    ['a trade capture report', 'AE', '32=10|31=1.08'],
    ['a refusal that calls it live', '9', '434=1|39=0'],
  ])('asks about an ended order after %s', async (_, type, fields) => {
    const order = await line.open(`ended-${type}`);
    await line.tekil.send({ ...order, command: 'CANCEL' });
    await line.arrival('F', { ...order, command: 'CANCEL' });
    line.report(order, '150=4|39=4');
    line.venue.send(type, `37=V-ended-${type}|${fields}`);
    await line.arrival('H', order);
  });

  test('sets a message aside that the engine refuses', async () => {
    line.venue.send('4', '123=N|36=1');
    const text = `select from journal.reports where fault is not null and raw like '%|35=3|%|372=4|%'`;
    await waitFor('the report', async () => (await line.tekil.query(text)).length === 1);
  });
});

describe('a session without a schedule', () => {
  useSession('keep', {});

  test.each(['N', 'Y'])('finds a trade that a SequenceReset with 123=%s has skipped', async (isGapFill) => {
    const order = await line.open(`skipped-${isGapFill}`);
    await line.skipMessage(isGapFill);
    await line.arrival('H', order);
    line.report(order, '150=I|39=2|14=10|6=1.08');
    expect((await line.faultOf(order))['fault']).toContain('has filled 10');
  });

  test('reads a Reject that arrives behind a gap, although the gap fill skips it', async () => {
    const order = await line.place('behind-a-gap');
    line.venue.skip();
    line.venue.send('3', `45=${(await line.arrival('D', order)).get(34)}|58=no such price`);
    expect(await line.tekil.waitForType(order, 'REJECTED')).toMatchObject({ reason: 'no such price' });
  });

  test('tells a person about the reset, which may have hidden a bust, but not about the gap fill', async () => {
    const text = `select raw from journal.reports where fault like '%of an ended order may be missing'`;
    const count = async () => (await line.tekil.query(text)).length;
    const before = await count();
    for (const isGapFill of ['Y', 'N']) {
      const order = await line.open(`hidden-${isGapFill}`);
      await line.skipMessage(isGapFill);
      await line.arrival('H', order);
      expect((await count()) - before).toBe(isGapFill === 'Y' ? 0 : 1);
    }
  });

  test('keeps its numbers over midnight, and asks about its open orders after a logon', async () => {
    const order = await line.open('overnight');
    await line.passDays();
    expect(line.venue.logons.slice(1).map((logon) => logon.get(34))).not.toContain('1');
    await line.arrival('H', order);
  });

  test('sends an order that the engine had not read when it was killed', async () => {
    const { tekil } = line;
    await line.open('before');
    const { line: session } = tekil.adapter;
    const send = jest.spyOn(session, 'send');
    process.kill(session.enginePid!, 'SIGSTOP');
    const order = aCommand({ clientOrderId: 'unread' });
    await tekil.send(order);
    await waitFor('the call', () => send.mock.calls.some(([fields]) => fields.get(11) === idOf(order)));
    await line.passDays();
    await line.arrival('D', order);
    expect(line.received('H', order)).toEqual([]);
  });

  test('connects to an IP address as it is given, and not by way of its name', async () => {
    const { log } = line.tekil;
    const text = await waitFor('the connection', () =>
      log.find((each) => each.includes('MINA session created')),
    );
    expect(text).toMatch(/remote=(127\.0\.0\.1)?\/127\.0\.0\.1:/);
  });

  test('logs a connection that ends without a Logout', async () => {
    const { log } = line.tekil;
    const before = log.length;
    line.venue.cut();
    const warning = await waitFor('the warning', () =>
      log.slice(before).find((text) => text.includes('"msg":"the FIX line is down"')),
    );
    expect(warning).toMatch(/"level":40.*Disconnecting/);
  });
});

const DAILY = { schedule: { startTime: timeIn(-6), endTime: timeIn(6) } };

describe('a daily session', () => {
  useSession('restart', DAILY);

  test('calls a person for an order that was filled after the end of the day', async () => {
    const order = await line.open('daily');
    await line.passDays();
    await line.arrival('H', order);
    line.report(order, '150=I|39=2|14=10|6=1.08');
    expect((await line.faultOf(order))['fault']).toContain('has filled 10');
  });
});

describe('a daily session without status requests', () => {
  useSession('restart', { ...DAILY, statusRequests: false });

  test('marks no order for a new day or a gap fill, but for a reset that skips messages', async () => {
    const order = await line.open('daily');
    await line.passDays();
    await line.open('next-day');
    await line.skipMessage('Y');
    await line.open('after-gap-fill');
    const marked = 'select from journal.reports r join journal.orders o on o.id = r.order_id';
    expect(await line.tekil.query(`${marked} where fault is not null or disputed_at is not null`)).toEqual(
      [],
    );
    await line.skipMessage('N');
    expect((await line.faultOf(order))['fault']).toContain('trades may be missing');
  });
});

describe('a session without status requests', () => {
  useSession('keep', { statusRequests: false });

  test('rejects an order after a restart, also if the venue does not name the message', async () => {
    const [named, unnamed] = [await line.place('named'), await line.place('unnamed')];
    await line.tekil.restart();
    line.venue.send('j', `372=D|379=${idOf(named)}|380=0|58=halted`);
    line.venue.send('j', `379=${idOf(unnamed)}|380=0|58=halted`);
    for (const order of [named, unnamed])
      expect(await line.tekil.waitForType(order, 'REJECTED')).toMatchObject({ reason: 'halted' });
  });
});

describe('a session that restarts its numbers', () => {
  useSession('restart', { numbers: 'restart', unknownOrderTexts: ['ORDER_NOT_FOUND'] });

  test('sends no order again, finds a lost replacement, and leaves filled orders alone', async () => {
    const { tekil, arrival, report, received } = line;
    const [filled, replaced] = [await line.open('filled'), await line.open('replaced')];
    report(filled, `17=F|${TRADE}`);
    await tekil.waitForType(filled, 'FILL');
    const replace = await line.replace(replaced, '20');
    const forgotten = await line.place('forgotten');
    line.venue.cut();
    for (const order of [forgotten, replaced]) {
      await arrival('H', order);
      report(order, '37=NONE|150=I|39=8|103=5|14=0');
    }
    await arrival('H', replace);
    report(replace, '150=I|39=0|38=20|14=0');
    expect(await tekil.waitForType(replaced, 'REPLACED')).toMatchObject({ attempt: 1 });

    const cancel = { ...replaced, command: 'CANCEL' } as const;
    await tekil.send(cancel);
    expect((await arrival('F', cancel)).get(41)).toBe(idOf(replace));
    await line.open('next');
    expect(received('D', forgotten)).toHaveLength(1);
    expect(tekil.executionsOf(forgotten)).toEqual([]);
    expect(received('H', filled)).toEqual([]);
  });

  test.each([
    ['ORDER_NOT_FOUND', 'disputeOf'],
    ['too many requests', 'faultOf'],
  ] as const)(
    'rejects no order if the answer "%s" comes after more questions than it keeps',
    async (text, alarm) => {
      const order = await line.open(text.slice(0, 3));
      const answers = 11;
      for (let attempt = 1; attempt <= answers; attempt += 1)
        await line.tekil.adapter.send(anIdentifiedCommand({ ...order, command: 'STATUS_REQUEST', attempt }));
      await waitFor('the questions', () => line.received('H', order).length >= answers);
      for (let count = 0; count < answers; count += 1)
        line.venue.send('j', `379=${idOf(order)}|380=0|58=${text}`);
      await line.open(`after-${order.clientOrderId}`);
      expect(line.typesOf(order)).not.toContain('REJECTED');
      await line[alarm](order);
    },
  );

  test('rejects an order that it has not asked about, although the venue does not name the message', async () => {
    const order = await line.place('halted');
    line.venue.send('j', `379=${idOf(order)}|380=0|58=halted`);
    expect(await line.tekil.waitForType(order, 'REJECTED')).toMatchObject({ reason: 'halted' });
  });

  test('ends an order that the venue cancels instead of replacing it', async () => {
    const order = await line.open('instead');
    const replace = await line.replace(order, '20');
    line.report(order, '150=4|39=4|14=0');
    await line.arrival('H', order);
    line.report(order, '150=I|39=4|14=0');
    await line.arrival('H', replace);
    line.report(replace, '37=NONE|150=I|39=8|103=5|14=0');
    await line.tekil.waitForType(order, 'CANCELLED');
    expect(line.typesOf(order)).toEqual(['NEW', 'REPLACE_REJECTED', 'CANCELLED']);
    const disputes = 'select from journal.orders where id = $1 and disputed_at is not null';
    expect(await line.tekil.query(disputes, [idOf(order)])).toEqual([]);
  });

  test('keeps it open if the venue has forgotten it as well, because its successor may have traded', async () => {
    const order = await line.open('both-unknown');
    const replace = await line.replace(order, '20');
    line.report(order, '150=4|39=4|14=0');
    for (const asked of [order, replace]) {
      await line.arrival('H', asked);
      line.report(asked, '37=NONE|150=I|39=8|103=5|14=0');
    }
    await line.open('after-both');
    expect(line.typesOf(order)).toEqual(['NEW']);
    await line.disputeOf(order);
  });

  test('rejects no order if the line breaks while the answer "unknown order" waits for the journal', async () => {
    const { tekil } = line;
    const order = await line.open('stalled');
    await tekil.adapter.send(anIdentifiedCommand({ ...order, command: 'STATUS_REQUEST' }));
    await line.arrival('H', order);
    const stall = tekil
      .query('begin; lock table journal.commands; select pg_sleep(100)')
      .catch(() => undefined);
    const waiting = (event: string) =>
      `from pg_stat_activity where datname = current_database() and wait_event = '${event}'`;
    await waitFor('the lock', async () => (await tekil.query(`select ${waiting('PgSleep')}`)).length > 0);
    const { state } = tekil.adapter.line;
    state.lastMessageAt = undefined;
    line.venue.send('j', `379=${idOf(order)}|380=0|58=ORDER_NOT_FOUND`);
    await waitFor('the answer', () => state.lastMessageAt !== undefined);
    process.kill(tekil.adapter.line.enginePid!, 'SIGKILL');
    await waitFor('the end of the line', () => !state.isUp);
    await tekil.query(`select pg_terminate_backend(pid) ${waiting('PgSleep')}`);
    await stall;
    const answers = `select event from journal.reports where order_id = $1 and raw like '%ORDER_NOT_FOUND%'`;
    expect(await waitFor('its row', async () => (await tekil.query(answers, [idOf(order)]))[0])).toEqual({
      event: null,
    });
    await line.disputeOf(order);
  });
});

describe('a session outside its schedule', () => {
  useSession('keep', { schedule: { startTime: timeIn(6), endTime: timeIn(7) } }, false);

  test('is ready, and says why an order expires', async () => {
    const { tekil } = line;
    await waitFor('readiness', () => tekil.adapter.line.checkReady().then(() => true));
    // On a busy machine an order can be late before the adapter has tried the line.
    await waitFor('an order that has waited for the line', async () => {
      const sendByMs = Date.now() + 2_000;
      const order = aCommand({ clientOrderId: `late-${sendByMs}`, sendBy: new Date(sendByMs).toISOString() });
      await tekil.send(order);
      return (await tekil.waitForType(order, 'EXPIRED')).reason?.includes(
        'the FIX line was down outside its schedule',
      );
    });
    expect(line.venue.logons).toEqual([]);
  });
});
