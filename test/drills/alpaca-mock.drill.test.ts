import { describeWith } from '../support/outside';
import {
  expectCleanRequests,
  expectSameBooks,
  expireAfterTimeout,
  passAdapterCheck,
  sendBurst,
  TRADES,
} from '../venues/alpaca/ledger-cases';
import { startMockLedger } from '../venues/alpaca/mock-ledger';
import { startStage, tekil, type Stage } from '../venues/alpaca/stage';

describeWith('recordings', 'alpaca-mock')('against alpaca-mock', () => {
  let stage: Stage;
  beforeAll(async () => {
    stage = await startStage(await startMockLedger());
  });
  afterEach(() => {
    expectCleanRequests(stage);
  });
  afterAll(() => stage.stop());

  test.each(Object.entries(TRADES))('%s', async (_, run) => {
    await run(stage);
    await expectSameBooks(stage);
  });

  test('an order that never arrived expires, and is not sent again', () => expireAfterTimeout(stage));

  test('tekil adapter-check passes', () => passAdapterCheck(stage));

  test('tekil alpaca-check passes', async () => {
    const { out } = await tekil(stage.front, 'alpaca-check', { ALPACA_SYMBOLS: 'SPY' });
    expect(out).toContain('Alpaca behaves as the adapter assumes');
  });

  test('100 orders at once and a cancel stay within the limit', () => sendBurst(stage, 0));
});
