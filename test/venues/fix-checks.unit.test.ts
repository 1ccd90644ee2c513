import type { ExecutionEvent } from '../../src/contracts/execution-event';
import { ZERO } from '../../src/domain/decimal';
import { FixMessage } from '../../src/fix/fix-message';
import { silentLogger } from '../../src/platform/logger';
import { translateWithChecks, type CheckContext } from '../../src/venues/fix/check-answer';
import { readFixSettings } from '../../src/venues/fix/fix-settings';
import { translate } from '../../src/venues/fix/incoming';
import { OrderFates } from '../../src/venues/fix/order-fates';
import { NotSentError, type IdentifiedCommand } from '../../src/venues/kit';
import { anIdentifiedCommand } from './venue-commands';

const SESSION = { host: 'venue.test', port: 1, senderCompId: 'US', targetCompId: 'VENUE' };
const settings = readFixSettings({ ...SESSION, numbers: 'restart' });
const ORDER = anIdentifiedCommand({ timeInForce: 'gtc' });
const REPLACE = anIdentifiedCommand({ timeInForce: 'gtc', command: 'REPLACE', quantity: '20' });
const { orderId, accountId, clientOrderId, symbol, side, sentAt } = ORDER;
const NEW: ExecutionEvent = {
  source: 'FIX',
  type: 'NEW',
  executionId: 'N',
  accountId,
  clientOrderId,
  symbol,
  side,
  executedAt: sentAt,
};

describe('a message about an acknowledged order', () => {
  const CHECKING = { awaitsCheck: true, hasChecked: true, askedId: orderId };
  const LIVE = '150=I|39=0|14=0';
  const DENIAL = '150=I|39=8|103=5';
  const REFUSAL = '35=j|372=H|380=0|58=too many requests';

  /** Its translation, and the one that it would have without checks. The first value of a tag counts. */
  function read(text: string, change: Partial<CheckContext>) {
    const message = new FixMessage(
      `${text}|35=8|11=${orderId}|52=20260314-09:00:00`.replaceAll('|', '\u0001'),
    );
    const context: CheckContext = {
      id: orderId,
      orderId,
      command: 'NEW_ORDER',
      history: { commands: [ORDER], executions: [NEW] },
      known: { quantity: ZERO, value: ZERO },
      name: symbol,
      unit: '1',
      isAsked: true,
      awaitsCheck: false,
      hasChecked: false,
      ...change,
    };
    return {
      translation: translateWithChecks(message, context, settings),
      ordinary: translate(message, context, settings),
    };
  }

  test.each([
    [
      'a total, from which no trade is derived',
      '150=I|39=1|14=4|6=1.08',
      { orderStatus: 'LIVE', cumulativeQuantity: '4' },
    ],
    ['a denial', DENIAL, { orderStatus: 'UNKNOWN' }],
    ['a rejection, which counts as a denial', '150=8|39=8|103=0', { orderStatus: 'UNKNOWN' }],
    ['a denial in a BusinessMessageReject', '35=j|372=H|380=1', { orderStatus: 'UNKNOWN' }],
  ])('answers a check with %s', (_name, text, stated) => {
    expect(read(text, CHECKING).translation).toEqual({
      reports: [{ type: 'STATUS', ...stated }],
      isCheck: true,
    });
  });

  test.each<[string, string, Partial<CheckContext>]>([
    ['the refusal of a check', REFUSAL, CHECKING],
    ['the answer to a check with another side', `54=2|${LIVE}`, CHECKING],
    ['a resent answer without news', `43=Y|${LIVE}`, {}],
    ['a resent denial', `43=Y|${DENIAL}`, {}],
    ['a resent refusal', `43=Y|${REFUSAL}`, {}],
    ['a denial that may answer an earlier check', DENIAL, { hasChecked: true }],
  ])('is dropped if it is %s', (_name, text, change) => {
    expect(read(text, change).translation).toEqual({ reports: [], isCheck: true });
  });

  test.each<[string, string, Partial<CheckContext>]>([
    ['a trade during a check', '150=F|39=1|17=X|32=4|31=1.08|14=4', CHECKING],
    [
      'the rejection of a replacement during a check',
      `150=8|39=0|11=${REPLACE.id}`,
      { ...CHECKING, id: REPLACE.id, command: 'REPLACE', isAsked: false },
    ],
    ['a resent answer with an end', '43=Y|150=I|39=4|14=0', {}],
    ['a resent answer with a trade', '43=Y|150=I|39=1|14=4|6=1.08', {}],
    ['the first report of the order', `43=Y|${LIVE}`, { history: { commands: [ORDER], executions: [] } }],
    ['a denial before any check', DENIAL, {}],
  ])('is read as usual if it is %s', (_name, text, change) => {
    const { translation, ordinary } = read(text, change);
    expect(translation).toEqual(ordinary);
  });
});

describe('on a FIX line', () => {
  const REQUEST = anIdentifiedCommand({ command: 'STATUS_REQUEST', id: orderId });
  const CHECK = { ...REQUEST, isCheck: true as const };

  afterEach(() => {
    jest.restoreAllMocks();
  });

  /** A line after its logon, with a clock that stands still. */
  async function setup() {
    const clock = jest.spyOn(Date, 'now').mockReturnValue(0);
    const isBehind = jest.fn(() => false);
    const state = { isUp: true, logons: 1 };
    const line = { state, isBehind, requireUp: jest.fn(), caughtUp: () => Promise.resolve() };
    const history = { commands: [ORDER, REPLACE], executions: [NEW] };
    const kit = { historyOf: () => Promise.resolve(history), openOrders: () => Promise.resolve([]) };
    const sent: IdentifiedCommand[] = [];
    const transmit = (question: IdentifiedCommand) => Promise.resolve(void sent.push(question));
    const fates = new OrderFates({ kit, line, settings, transmit, logger: silentLogger() } as never);
    await fates.recover(0, false, new AbortController().signal);
    return { fates, clock, isBehind, sent };
  }

  test('a check waits a minute for the answer to an earlier question, and longer while messages are unread', async () => {
    const { fates, clock, isBehind, sent } = await setup();
    await fates.ask(REQUEST);
    clock.mockReturnValue(59_999);
    await expect(fates.ask(CHECK)).rejects.toThrow(NotSentError);
    clock.mockReturnValue(60_000);
    isBehind.mockReturnValue(true);
    await expect(fates.ask(CHECK)).rejects.toThrow(NotSentError);
    isBehind.mockReturnValue(false);
    await fates.ask(CHECK);
    expect(sent).toEqual([REQUEST, CHECK]);
  });

  test('no check is sent between a disconnect and the answers after the next logon', async () => {
    const { fates } = await setup();
    await fates.disconnected();
    await expect(fates.ask(CHECK)).rejects.toThrow(NotSentError);
  });

  test.each([
    ['is not repeated', REQUEST, 1],
    ['is sent after a check', CHECK, 2],
    ['is sent after one about a replacement', { ...REQUEST, id: REPLACE.id }, 2],
  ])('while messages are unread, a status request %s', async (_name, earlier, count) => {
    const { fates, isBehind, sent } = await setup();
    await fates.ask(earlier);
    isBehind.mockReturnValue(true);
    await fates.ask(REQUEST);
    expect(sent).toHaveLength(count);
  });

  test.each([
    ['belongs to a check if only that is open', [CHECK], true],
    ['belongs to no check if a status request is open as well', [CHECK, REQUEST], false],
    ['belongs to no check if no question is open', [], false],
  ])('a refusal without an id %s', async (_name, questions, expected) => {
    const { fates } = await setup();
    for (const question of questions) await fates.ask(question);
    expect(fates.awaitsOnlyChecks).toBe(expected);
  });
});
