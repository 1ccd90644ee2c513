// runs: every-landing
import type { TradingRuleChange } from '../../src/contracts/trading';
import { findRates } from '../../src/db/trading/rates';
import { importInstruments } from '../../src/db/trading/instruments';
import { changeTradingRule, listTradingRules } from '../../src/db/trading/trading-rules';
import { anInstrument, PROFIT } from '../money/funded-account';
import { confirmAll, lose, pool, waiting } from '../recovery/stores';
import { TESTER } from '../support/author';

type Terms = Partial<TradingRuleChange>;

const ALL: Terms = { margin: 'USD', closeOut: true, marginPrice: 'higher' };

/** The rule in the backup, the lost change, and the rule after the recovery. */
const CASES: Readonly<Record<string, readonly [Terms, Terms, Terms]>> = {
  on: [{}, ALL, { margin: 'USD' }],
  off: [ALL, { margin: null }, { margin: 'USD' }],
  milder: [ALL, { closeOut: false, marginPrice: null }, { margin: 'USD' }],
  euro: [{ margin: 'USD' }, { margin: 'EUR' }, { margin: 'USD' }],
  cash: [{ funds: 'cash' }, { funds: null, margin: 'USD' }, { funds: 'cash', margin: 'USD' }],
  lower: [{ marginRate: '0.1' }, { marginRate: '0.05' }, { marginRate: '0.05' }],
  higher: [{ marginRate: '0.1' }, { marginRate: '0.2' }, { marginRate: '0.1' }],
  first: [{}, { marginRate: '0.2' }, {}],
  strict: [{ margin: 'USD' }, { marginCheck: 'strict' }, { margin: 'USD', marginCheck: 'strict' }],
  lenient: [
    { margin: 'USD', marginCheck: 'strict' },
    { marginCheck: null },
    { margin: 'USD', marginCheck: 'strict' },
  ],
  firstFloor: [{}, { minMarginRate: '0.2' }, {}],
  higherFloor: [{ minMarginRate: '0.1' }, { minMarginRate: '0.2' }, { minMarginRate: '0.1' }],
  lowerFloor: [{ minMarginRate: '0.1' }, { minMarginRate: '0.05' }, { minMarginRate: '0.05' }],
  noFloor: [{ minMarginRate: '0.1' }, { minMarginRate: null }, {}],
  removed: [{ marginRate: '0.1' }, { marginRate: null }, { marginRate: '0.1' }],
};

test('a restore brings back margin and what makes a close-out less likely, and the rest of a rule waits', async () => {
  const setAll = async (step: 0 | 1): Promise<void> => {
    for (const [accountId, terms] of Object.entries(CASES)) {
      const usual = terms[step].margin == null ? {} : { closeOut: false };
      await changeTradingRule(pool, { accountId, ...usual, ...terms[step], reason: 'a test' }, 'ann');
    }
  };
  const read = async () =>
    Object.fromEntries(
      (await listTradingRules(pool))
        .filter(({ accountId }) => accountId !== null)
        .map(
          ({ accountId, funds, margin, closeOut, marginPrice, marginRate, marginCheck, minMarginRate }) => [
            String(accountId),
            { funds, margin, closeOut, marginPrice, marginRate, marginCheck, minMarginRate },
          ],
        ),
    );
  await setAll(0);
  let last: unknown;
  await lose(async () => {
    await setAll(1);
    last = await read();
  });
  expect(await read()).toEqual(
    Object.fromEntries(Object.entries(CASES).map(([id, terms]) => [id, terms[2]])),
  );
  expect((await waiting()).map((text) => text.split(' ')[3])).toEqual(
    Object.keys(CASES).filter((id) => !['milder', 'lower', 'strict', 'lowerFloor', 'noFloor'].includes(id)),
  );
  await confirmAll();
  expect(await read()).toEqual(last);
});

test('a restore brings back lower and removed rates of instruments, and higher and first ones wait', async () => {
  const importRates = (rates: Readonly<Record<string, string>>) =>
    importInstruments(
      pool,
      Object.entries(rates).map(([symbol, text]) => {
        const [marginRate, maintenanceRate, minMargin] = text.split(' ');
        return anInstrument(symbol, { ...PROFIT, marginRate, maintenanceRate, minMargin });
      }),
      TESTER,
    );
  const read = async () =>
    Object.fromEntries(
      [...(await findRates(pool))].map(([symbol, rates]) => [symbol, Object.values(rates).join(' ')]),
    );
  await importRates({ LOWER: '0.1 0.05 9', HIGHER: '0.1 0.05 9', MIXED: '0.1', GONE: '0.1', FIRST: '' });
  const lost = {
    LOWER: '0.04 0.02 8',
    HIGHER: '0.2 0.1 10',
    MIXED: '0.2 0.01 5',
    FIRST: '0.1 0.05',
    NEW: '0.1 0.05',
  };
  await lose(() => importRates({ ...lost, GONE: '' }));
  expect(await read()).toEqual({ LOWER: '0.04 0.02 8', HIGHER: '0.1 0.05 9', MIXED: '0.1 0.01' });
  expect(await waiting()).toEqual(['set margin rates 6 instruments', 'import instruments 6 instruments']);
  await confirmAll();
  expect(await read()).toEqual(lost);
});
