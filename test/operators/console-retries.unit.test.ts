import * as fc from 'fast-check';
import * as connection from '../../src/client/connection';
import { OutcomeUnknownError } from '../../src/client/outcome';
import { AS_WELL, next, START, type Event, type State } from '../../src/console/actions/life-cycle';
import { Sender, UnsettledError } from '../../src/console/actions/sender';

jest.mock('../../src/client/connection', () => ({
  ...jest.requireActual<object>('../../src/client/connection'),
  send: jest.fn(),
}));

const LOST = { cause: 'the connection was lost' };
const DONE = { replayed: false, retryAfter: null, status: 200, body: {} };
const refusal = (status: number, code: string) => ({ ...DONE, status, body: { status, code, title: code } });

function setup(timeoutMs: number) {
  const closing = new AbortController();
  const onRetry = jest.fn<undefined, [string]>();
  const sender = new Sender({ url: '', headers: {} }, closing.signal, onRetry);
  const message = { method: 'POST', path: '/v1/operator/plans', body: { plan: 'retail' } };
  const send = jest.mocked(connection.send).mockReset();
  return { closing, onRetry, sender, send, press: () => sender.send({ message, timeoutMs }) };
}

describe('the sender of a form', () => {
  test('keeps its key and its doubt through a refusal that has not looked at the request', async () => {
    const { sender, send, press } = setup(1);
    send.mockResolvedValueOnce(LOST).mockResolvedValueOnce(refusal(429, 'RATE_LIMITED'));
    send.mockResolvedValue(DONE);
    await expect(press()).rejects.toThrow(OutcomeUnknownError);
    await expect(press()).rejects.toThrow(UnsettledError);
    expect(sender.isInDoubt).toBe(true);
    await press();
    expect(sender.isInDoubt).toBe(false);
    expect(new Set(send.mock.calls.map(([{ headers }]) => headers['idempotency-key'])).size).toBe(1);
  });

  test('does not take an accepted request for refused when it asks for its progress', async () => {
    const { send, press } = setup(1);
    send.mockResolvedValueOnce(DONE).mockResolvedValue(refusal(401, 'UNAUTHENTICATED'));
    await press();
    await expect(press()).rejects.toThrow(UnsettledError);
  });

  test('names the cause of a retry, and sends nothing after its dialog is closed', async () => {
    const { closing, onRetry, sender, send, press } = setup(60_000);
    send.mockResolvedValue({ ...refusal(503, 'OVERLOADED'), retryAfter: '30' });
    onRetry.mockImplementation(() => {
      setTimeout(() => {
        closing.abort();
      });
    });
    expect((await press()).refusal?.code).toBe('OVERLOADED');
    await expect(press()).rejects.toThrow('closed');
    expect(onRetry.mock.calls).toEqual([[expect.stringMatching(/overloaded/i)]]);
    expect(send).toHaveBeenCalledTimes(1);
    expect(sender.isInDoubt).toBe(false);
  });
});

describe('the life cycle of an action', () => {
  const fields = fc.constantFrom('a', 'b');
  const anEvent: fc.Arbitrary<Event> = fc.oneof(
    fc.record({ type: fc.constant('edit'), fields }),
    fc.record({ type: fc.constant('press'), fields, question: fc.constantFrom('', 'Sure?') }),
    fc.record({ type: fc.constantFrom('retry', 'fail', 'lose'), text: fc.constant('why') }),
    fc.record({ type: fc.constantFrom('arm', 'arm', 'arm', 'succeed', 'close', 'vanish') }),
  );

  /** Checks each step of any history. */
  async function always(holds: (before: State, event: Event, after: State) => boolean): Promise<void> {
    const property = fc.property(fc.array(anEvent, { maxLength: 40, size: 'max' }), (events) => {
      let state = START;
      return events.every((event) => holds(state, event, (state = next(state, event))));
    });
    await fc.assert(property, { numRuns: 2_000, seed: 1 });
  }

  const sends = (before: State, after: State): boolean =>
    before.phase !== 'sending' && after.phase === 'sending';

  test('sends a new request only after its question has been shown for a while', async () => {
    await always((before, event, after) => {
      if (!sends(before, after) || after.doubt !== undefined) return true;
      const question = event.type === 'press' ? event.question : 'no press';
      return question === '' || (before.isArmed === true && before.text.endsWith(question));
    });
  });

  test('gives up a doubt only for an answer, a note, or a yes to sending another request', async () => {
    await always((before, _, after) => {
      if (before.doubt === undefined || after.doubt !== undefined || before.phase === 'sending') return true;
      return after.fate === 'unknown' || (before.isArmed === true && before.text.startsWith(AS_WELL));
    });
  });

  test('stays closed, and reports what was on its way', async () => {
    await always((before, event, after) => {
      if (before.phase === 'closed') return after.phase === 'closed';
      return (
        !['close', 'vanish'].includes(event.type) ||
        (after.fate === 'awaited') === (before.phase === 'sending')
      );
    });
  });

  test('repeats a form that was changed and changed back, without a question', () => {
    const press = { type: 'press', fields: 'a', question: '' } as const;
    const events: Event[] = [
      press,
      { type: 'lose', text: 'why' },
      { type: 'edit', fields: 'b' },
      { type: 'edit', fields: 'a' },
      press,
    ];
    expect(events.reduce(next, START)).toMatchObject({ phase: 'sending', doubt: { fields: 'a' } });
  });
});
