import { listActions } from '../../src/db/audit-log';
import { INSTRUMENT_LIST } from '../../src/files/reference-data';
import { readList } from '../../src/files/tables/read-list';
import { registerAll } from '../operators/desk';
import { runTekil } from '../support/run-tekil';
import { textRow, workbookOf } from '../reconciliation/workbooks';
import { aHolder, desk, ES, HEAD, importLines, ratesOf, run, watchValuations } from './rules-desk';

const BOTH = `${HEAD},marginRate,maintenanceRate`;
const DEFINITION = {
  ...{ symbol: 'ES', baseCurrency: 'ES', quoteCurrency: 'USD', lotSize: '1', tickSize: '0.001' },
  ...{ minQuantity: '1', maxQuantity: '100000' },
};
const list = async () => (await runTekil(registerAll, ['instruments', 'list'])).out;

describe('the margin rates of an instrument', () => {
  test.each([
    [
      [BOTH, `${ES},0.04,0.03`],
      ['0.04', '0.03'],
    ],
    [
      [BOTH, `${ES},4%,`],
      ['0.04', '0.02'],
    ],
    [
      [BOTH, `${ES},100%,1`],
      ['1', '1'],
    ],
    [
      [BOTH, `${ES},0.000000000000000003,`],
      ['0.000000000000000003', '0.000000000000000002'],
    ],
    [
      [`${HEAD},Margin Rate`, `${ES},"3,33 %"`],
      ['0.0333', '0.01665'],
    ],
    [
      [BOTH.replaceAll(',', ';'), `${ES.replaceAll(',', ';').replace('.', ',')};0,040;2,500\u00a0%`],
      ['0.04', '0.025'],
    ],
    [
      [`${HEAD},margin_rate`, `${ES},4E-02`],
      ['0.04', '0.02'],
    ],
    [
      [`${HEAD},Margin rate (%)`, `${ES},4`],
      ['0.04', '0.02'],
    ],
    [
      [`${HEAD},Margin rate (%)`, `${ES},0.5%`],
      ['0.005', '0.0025'],
    ],
    [
      [HEAD, ES],
      ['0.05', '0.025'],
    ],
    [[BOTH, `${ES},,`], []],
  ])('are read from %j', async (lines, rates) => {
    expect(await importLines(lines)).toEqual({ refusal: undefined, notes: '' });
    expect(await ratesOf()).toEqual(rates);
  });

  test('are read from the numbers of a workbook', async () => {
    const row = textRow(...ES.split(',')).replace('</row>', '<c><v>3.3300000000000003E-2</v></c></row>');
    const bytes = workbookOf({ sheets: { Rates: textRow(...HEAD.split(','), 'Margin rate') + row } });
    expect((await readList(() => [bytes], INSTRUMENT_LIST)).items).toMatchObject([{ marginRate: '0.0333' }]);
  });

  test('change without a restatement, and have an audit entry only if they change', async () => {
    const account = await aHolder('50000');
    for (const time of ['first', 'second'])
      expect((await importLines([BOTH, `${ES},0.1,`], { reason: time })).refusal).toBeUndefined();
    const actions = (await listActions(desk.api.pool, 3)).filter(
      ({ action }) => action !== 'import instruments',
    );
    expect(actions).toMatchObject([
      {
        ...{ action: 'set margin rates', subject: 'ES', reason: 'first' },
        ...{
          before: { ES: { marginRate: '0.05' } },
          after: { ES: { marginRate: '0.1', maintenanceRate: '0.05' } },
        },
      },
    ]);
    expect(await account.balances()).toEqual({ USD: '50000' });
  });

  test('are listed only if there are some, as a file that can be imported again', async () => {
    const listed = await list();
    expect(listed).toMatch(/,marginRate,maintenanceRate$[^]*^ES,.*,0\.05,0\.025$/m);
    await run('defineInstrument', { ...DEFINITION, marginRate: '' });
    expect(await list()).not.toContain('Rate');
    const client = await desk.api.client('acme');
    expect(JSON.stringify((await client.get('/v1/instruments')).json)).not.toContain('Rate');
    await importLines([listed]);
    expect((await client.get('/v1/instruments?symbol=ES')).json).toMatchObject({
      instruments: [{ marginRate: '0.05', maintenanceRate: '0.025' }],
    });
  });

  test('come with a new symbol, and go with its settlement', async () => {
    const nq = { ...DEFINITION, symbol: 'NQ', baseCurrency: 'NQ', moneyDecimals: '2' };
    expect(
      (await run('defineInstrument', { ...nq, settlement: 'full', marginRate: '8%' })).refusal,
    ).toContain('marginRate needs the settlement "profit"');
    await run('defineInstrument', { ...nq, settlement: 'profit', marginRate: '8%' });
    expect(await ratesOf('NQ')).toEqual(['0.08', '0.04']);
    await run('defineInstrument', { ...nq, settlement: 'full' });
    expect(await ratesOf('NQ')).toEqual([]);
  });
});

test.each([
  [[BOTH, `${ES},4,`], 'line 2: marginRate must be above 0 and at most 1'],
  [[BOTH, `${ES},0,`], 'line 2: marginRate must be above 0'],
  [[BOTH, `${ES},see annex,0.01`], 'line 2: marginRate must be'],
  [[BOTH, `${ES},0.04,n/a`], 'line 2: maintenanceRate must be above 0'],
  [[BOTH, `${ES},4%,5%`], 'line 2: maintenanceRate must be at most marginRate'],
  [[`${HEAD},maintenanceRate`, `${ES},0.01`], 'line 2: marginRate is required with maintenanceRate'],
  [[`${HEAD},Margin rate %`, `${ES},0.5`], 'line 2: is marginRate 0.5 a percentage?'],
  [
    [BOTH, `${ES},0.5,`, 'ACME,ACME,USD,1,0.001,1,9,0.2,'],
    'line 3: marginRate needs the settlement "profit"',
  ],
  [
    [`${HEAD},settlement,marginRate`, 'NEW,NEW,USD,1,0.25,1,100,profit,5%'],
    'only read beside moneyDecimals, such as 2',
  ],
])('a file with a bad rate, %j, is refused', async (lines, message) => {
  expect((await importLines(lines)).refusal).toContain(message);
  expect(await ratesOf()).toEqual(['0.05', '0.025']);
});

describe('the least margin of a unit', () => {
  const LEAST = `${HEAD},marginRate,minMargin`;

  test('is only read under another spelling once an instrument has one', async () => {
    const lines = [`${HEAD},marginRate,Min. margin`, `${ES},0.1,500`];
    expect((await importLines(lines)).refusal).toContain('name it minMargin');
    expect(await ratesOf()).toEqual(['0.05', '0.025']);
    await importLines([LEAST, `${ES},0.1,900`]);
    await importLines(lines);
    expect(await ratesOf()).toEqual(['0.1', '0.05', '500']);
  });

  test.each([
    [[LEAST, `${ES},5%,"1,200.50"`]],
    [[LEAST.replaceAll(',', ';'), `${ES.replaceAll(',', ';').replace('.', ',')};5%;1.200,50`]],
  ])('is read from %j, and has an audit entry', async (lines) => {
    expect(await importLines(lines)).toEqual({ refusal: undefined, notes: '' });
    expect(await ratesOf()).toEqual(['0.05', '0.025', '1200.5']);
    expect(
      (await listActions(desk.api.pool, 2)).find(({ action }) => action === 'set margin rates'),
    ).toMatchObject({ after: { ES: { minMargin: '1200.5' } } });
  });

  test('stays without its column, is listed, and goes with an empty cell or with the rate', async () => {
    await run('defineInstrument', { ...DEFINITION, marginRate: '5%', minMargin: '900' });
    await importLines([BOTH, `${ES},0.1,`]);
    const listed = await list();
    await importLines([LEAST, `${ES},0.1,`]);
    expect(await ratesOf()).toEqual(['0.1', '0.05']);
    await importLines([listed]);
    expect(await ratesOf()).toEqual(['0.1', '0.05', '900']);
    await importLines([BOTH, `${ES},,`]);
    await importLines([BOTH, `${ES},0.1,`]);
    expect(await ratesOf()).toEqual(['0.1', '0.05']);
  });

  test.each([
    [[LEAST, `${ES},0.1,see annex`], 'line 2: minMargin must be'],
    [[LEAST, `${ES},0.1,2%`], 'line 2: minMargin must be'],
    [[LEAST, `${ES},0.1,-1`], 'line 2: minMargin must be'],
    [[`${LEAST} (%)`, `${ES},0.1,2`], 'minMargin is an amount'],
    [[LEAST, `${ES},0.1,`, 'ACME,ACME,USD,1,0.001,1,9,,5'], 'line 3: marginRate is required with minMargin'],
  ])('of %j refuses the file', async (lines, message) => {
    expect((await importLines(lines)).refusal).toContain(message);
    expect(await ratesOf()).toEqual(['0.05', '0.025']);
  });

  test('needs a consent if half of it exceeds an equity', async () => {
    const { accountId } = await aHolder('7000');
    expect((await importLines([LEAST, `${ES},5%,14000`])).refusal).toBeUndefined();
    expect((await importLines([LEAST, `${ES},5%,14001`])).refusal).toContain(`close out ${accountId}`);
  });
});

describe('an import', () => {
  test('without the column maintenanceRate names the rates that it sets back to half', async () => {
    await importLines([BOTH, `${ES},4%,3.2%`]);
    const lines = [`${HEAD},marginRate`, `${ES},4%`];
    expect((await importLines(lines)).notes).toContain(
      'half of marginRate. That changes ES from 0.032 to 0.02',
    );
    expect((await importLines(lines)).notes).toBe('');
  });

  test('names the rates that it lowers, and the accounts that it does not reach', async () => {
    await run('trading set', { accountId: 'desk', margin: 'USD' });
    expect((await importLines([BOTH, `${ES},4%,2.5%`])).notes).toBe(
      'note: this lowers the marginRate of ES from 0.05 to 0.04',
    );
    await run('trading set', { accountId: 'desk', marginRate: '5%' });
    expect((await run('defineInstrument', { ...DEFINITION, marginRate: '20%' })).notes).toContain(
      'another rate still counts for desk in all symbols (marginRate 0.05)',
    );
  });

  test('values no account whose symbols stay as they are', async () => {
    const { accountId } = await aHolder('70000');
    const lines = (rate: string) => [
      `${HEAD},settlement,moneyDecimals,marginRate`,
      `${ES},profit,2,${rate}`,
      'OIL,OIL,USD,1,1,1,9,profit,2,10%',
    ];
    expect(await watchValuations(() => importLines(lines('5%')))).toEqual([]);
    expect(await watchValuations(() => importLines(lines('6%')))).toEqual([[accountId]]);
  });

  test('is made once beside an account that fails anyway, and lets a halt through meanwhile', async () => {
    await aHolder('6000');
    await watchValuations(
      () => importLines([BOTH, `${ES},6%,`], { reason: 'once' }),
      () => run('changeTradingRule', { symbol: 'ES', state: 'HALTED' }),
    );
    expect(await ratesOf()).toEqual(['0.06', '0.03']);
    expect((await listActions(desk.api.pool, 6)).map(({ action }) => action).toSorted()).toEqual([
      ...Array<string>(4).fill('change trading rule'),
      'import instruments',
      'set margin rates',
    ]);
  });

  test('is judged at the last price while the gate is closed', async () => {
    const { accountId } = await aHolder('7000');
    await desk.api.pool.query('update margin_prices set good_until = null');
    expect((await importLines([BOTH, `${ES},0.4,`])).refusal).toContain(`close out ${accountId}`);
  });

  test('warns of a column of margins that it does not use, and keeps the rates', async () => {
    const { refusal, notes } = await importLines([`${HEAD},Initial margin`, `${ES},8%`]);
    expect(refusal).toBeUndefined();
    expect(notes).toContain(
      'warning: the column "Initial margin" is not used: a symbol keeps its marginRate',
    );
    expect(await ratesOf()).toEqual(['0.05', '0.025']);
  });

  test('that would close out accounts names them, changes nothing, and needs a consent', async () => {
    const ids = [(await aHolder('7000')).accountId, (await aHolder('8000')).accountId].toSorted();
    await aHolder('7000', false);
    const lines = [BOTH, `${ES},0.05,0.04`];
    const { refusal } = await importLines(lines);
    expect(refusal?.split('would close out ')[1]?.split(', ').toSorted()).toEqual(ids);
    const definition = { ...DEFINITION, marginRate: '0.2' };
    expect((await run('defineInstrument', definition)).refusal).toContain('allowCloseOut is needed');
    expect(await ratesOf()).toEqual(['0.05', '0.025']);
    await importLines(lines, { allowCloseOut: true });
    expect(await ratesOf()).toEqual(['0.05', '0.04']);
    await aHolder('20000');
    await run('defineInstrument', { ...definition, allowCloseOut: true });
    expect(await ratesOf()).toEqual(['0.2', '0.1']);
  });

  test('counts what its restatement posts', async () => {
    const account = await aHolder('7000');
    const ym = (multiplier: number) => [
      `${HEAD},multiplier,settlement,moneyDecimals`,
      `YM,YM,USD,1,1,1,9,${multiplier},profit,2`,
    ];
    await importLines(ym(1));
    await account.setRule({ margin: null });
    await account.trade('YM', '1', '500');
    await account.trade('YM', '-1', '400');
    await account.setRule({ margin: 'USD', closeOut: true });
    expect((await importLines(ym(10), { restate: true })).refusal).toContain(
      `close out ${account.accountId}`,
    );
    expect(await account.balances()).toEqual({ USD: '6900' });
  });

  test('that removes the rate of a held symbol needs a consent', async () => {
    const { accountId } = await aHolder('7000');
    expect((await importLines([BOTH, `${ES},,`])).refusal).toContain(
      `make the equity of ${accountId} unknown`,
    );
    expect((await importLines([BOTH, `${ES},,`], { allowCloseOut: true })).notes).toContain(
      `the margin level of ${accountId} is UNKNOWN without the margin rate of ES`,
    );
  });
});

test('the removal of the pair that converts a balance needs a consent if the account would be closed out', async () => {
  await importLines([HEAD, 'EURUSD,EUR,USD,1,0.001,1,9']);
  await desk.api.pool.query(`insert into margin_prices values ('EURUSD', 1.1, now(), now() + '1 h')`);
  const account = await aHolder('1000');
  await account.transfer('DEPOSIT', '9000', { currency: 'EUR' });
  expect((await run('instruments remove', { symbol: 'EURUSD' })).refusal).toContain(
    `close out ${account.accountId}`,
  );
  expect(
    (await run('instruments remove', { symbol: 'EURUSD', allowCloseOut: true })).refusal,
  ).toBeUndefined();
});
