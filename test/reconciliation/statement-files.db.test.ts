import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { registerReconcile } from '../../src/cli/reconcile';
import { listStatements } from '../../src/db/reconciliation/statements';
import { startHttpApi, type HttpApi, type HttpClient } from '../support/http-api';
import { runTekil } from '../support/run-tekil';

const HEADER = 'Deal;Account;Instrument;B/S;Amount;Price;Time';
const FIRST_DAY = `${HEADER}\nD-1;acme;EURUSD;Bought;2.500;1,0845;14-03-2026 05:26:53`;
/** Day, month and thousands are unclear, but not after the first day. */
const SECOND_DAY = `${HEADER}\nD-2;acme;EURUSD;Sold;2.500;1,084;03-04-2026 05:26:53`;
const OPTIONS = 'Deal,Account,Symbol,Side,Qty,Price,Time (UTC)';

describe('a statement with columns and times of its own', () => {
  let api: HttpApi;
  let operator: HttpClient;
  const folder = mkdtempSync(join(tmpdir(), 'tekil-statement-files-'));
  beforeAll(async () => {
    api = await startHttpApi();
    operator = await api.client('ops', 'operator');
    await api.client('acme');
  });
  afterAll(async () => {
    await api.stop();
    rmSync(folder, { recursive: true });
  });

  const post = (path: string, body: object) =>
    operator.call('POST', `/v1/operator/statements${path}`, {
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify(body),
    });
  const tekil = async (command: string, content: string, ...options: readonly string[]): Promise<string> => {
    const file = join(folder, 'day.csv');
    writeFileSync(file, content);
    const databaseUrl = api.pool.options.connectionString ?? '';
    const words = ['reconcile', command, file, ...options, '--database-url', databaseUrl];
    return (await runTekil(registerReconcile, words)).out;
  };

  test('is imported with a warning if only ambiguous names can be its quantity and price', async () => {
    const content =
      'Deal ID,Account,Symbol,Side,Amount,Rate,Time\n1,acme,EURUSD,Buy,1000,1.08,2026-03-14T05:26:53Z';
    expect(await post('', { source: 'DEALER', name: 'first.csv', content })).toMatchObject({
      status: 200,
      json: {
        trades: 1,
        notes: [expect.stringContaining('"Amount" was read as the quantity and "Rate" as the price')],
      },
    });
  });

  test('is shown before it is imported, and its answers are kept with the source', async () => {
    const name = '2026-03-14.csv';
    const shown = await post('/preview', { content: FIRST_DAY });
    expect(shown).toMatchObject({ status: 200, json: { trades: 1, questions: [{ setting: 'timeZone' }] } });

    const statement = { source: 'DESK', name, content: FIRST_DAY };
    expect(await post('', statement)).toMatchObject({ status: 400 });
    const answers = { timeZone: 'America/New_York' };
    const content = Buffer.from(`\uFEFF${FIRST_DAY}`, 'utf16le').toString('base64');
    expect(await post('', { ...statement, content, contentEncoding: 'base64', answers })).toMatchObject({
      status: 200,
      json: { trades: 1, coversTo: '2026-03-14T09:26:53.000000Z' },
    });

    expect(await tekil('preview', SECOND_DAY)).toContain(
      'Is 03-04-2026 05:26:53 (line 2) 2026-04-03 or 2026-03-04?',
    );
    expect(await tekil('preview', SECOND_DAY, '--source', 'DESK')).toContain(
      'D-2 2026-04-03T09:26:53Z acme (no order) sell 2500 EURUSD at 1.084',
    );
    expect(await tekil('import', SECOND_DAY, '--source', 'DESK')).toContain(
      '1 trades and 0 positions compared',
    );
  });

  test("suggests the omnibus account if its one account is no client's", async () => {
    const contentOf = (account: string) => `${OPTIONS}\nO-1,${account},EURUSD,Buy,1,1.1,2026-05-04 10:00\n`;
    const warningsOf = async (body: object) => (await post('/preview', body)).json['warnings'];
    const content = contentOf('FIRM1');
    expect(await warningsOf({ content })).toMatchObject([{ setting: 'omnibus', answers: ['FIRM1', 'none'] }]);
    expect(JSON.parse(await tekil('preview', content, '--json'))).toMatchObject({
      warnings: [{ setting: 'omnibus' }],
    });
    expect(await warningsOf({ content: contentOf('acme') })).toEqual([]);
    expect(await warningsOf({ content, answers: { omnibus: 'none' } })).toEqual([]);

    const statement = { source: 'BANK', name: 'may.csv', content, answers: { omnibus: 'FIRM1' } };
    expect(await post('', statement)).toMatchObject({ status: 200, json: { accounts: null } });
    expect(await warningsOf({ source: 'BANK', content })).toEqual([]);
  });

  test('says what became of its rows, and keeps proved columns but no skipped lines', async () => {
    const header = 'Deal,Account,Symbol,Type,Pieces,Price,Value,Time (UTC)';
    const content = `${header}\nG-1,acme,ZINC,Buy,30,2.5,75,2026-05-04 10:00\nG-2,acme,,Deposit,,,900,2026-05-04 11:00\nG-3,acme,ZINC,Buy,4,?,,2026-05-04 12:00\n`;
    const statement = { source: 'METALS', name: 'may.csv', content };
    expect(JSON.stringify((await post('', statement)).json)).toContain('skipLines=4');
    expect((await post('', { ...statement, answers: { skipLines: [4] } })).json).toMatchObject({
      usage: { rows: { trades: 1, cash: 1, headers: 1, unused: 1 }, unusedColumns: ['Value'] },
    });
    expect(await post('', statement)).toMatchObject({ status: 400 });

    const unproved = `${header}\nG-4,acme,ZINC,Sell,1,2.6,2.6,2026-05-05 10:00\nTotal,,,,,,2.6,\n`;
    expect(await tekil('preview', unproved)).toContain('Which column has the quantity?');
    expect(await tekil('import', unproved, '--source', 'METALS')).toContain(
      'Rows: trades 1, headers 1, not used 1',
    );
  });

  test('whose total differs is imported by a script, with a warning', async () => {
    const content = `${OPTIONS},Value\nO-1,acme,ZINC,Buy,3,2.5,2026-05-04 10:00,750`;
    const statement = { source: 'OPTIONS', content };
    expect((await post('', { ...statement, name: 'a.csv' })).json).toMatchObject({
      trades: 1,
      notes: [expect.stringContaining('3 × 2.5 is 7.5, but "Value" is 750')],
    });
    expect((await post('/preview', statement)).json).toMatchObject({ isConfirmed: false, warnings: [{}] });
    expect(JSON.parse(await tekil('import', content, '--source', 'OPTIONS', '--json'))).toMatchObject({
      trades: 1,
      notes: [expect.stringContaining('3 × 2.5 is 7.5, but "Value" is 750')],
      openDifferences: 1,
    });
  });

  describe('on a terminal', () => {
    const content = `${OPTIONS},Net,Kulut\nO-2,acme,ZINC,Buy,3,2.5,2026-05-04 10:00,752,2`;
    const RESULT = /^1 trades and 0 positions compared/;

    /** Imports a file while these lines wait on standard input. */
    async function typing(replies: readonly string[], text: string, ...options: string[]) {
      const file = join(folder, 'typed.csv');
      writeFileSync(file, text);
      const input = Object.assign(Readable.from(replies.map((reply) => `${reply}\n`)), { isTTY: true });
      const spies = [
        jest.spyOn(process, 'stdin', 'get').mockReturnValue(input as unknown as typeof process.stdin),
        jest.spyOn(process.stderr, 'write').mockReturnValue(true),
      ];
      const before = [process.stdout.isTTY, process.stderr.isTTY] as const;
      [process.stdout.isTTY, process.stderr.isTTY] = [true, true];
      try {
        const words = [
          'reconcile',
          'import',
          file,
          '--database-url',
          api.pool.options.connectionString ?? '',
          ...options,
        ];
        return { ...(await runTekil(registerReconcile, words)), hasRead: input.readableDidRead };
      } finally {
        [process.stdout.isTTY, process.stderr.isTTY] = before;
        for (const spy of spies) spy.mockRestore();
      }
    }

    test("leaves a script's next lines alone, and shows a new layout on standard error", async () => {
      const script = ['echo the next line', 'exit 0'];
      const shown = await typing(script, content, '--source', 'PASTED');
      const quiet = await typing(script, content, '--source', 'PASTED', '--confirm', '--yes');
      expect(shown.err).toMatch(/price +Price +2.5.*with --confirm/s);
      expect(quiet.err).not.toContain('Columns of');
      expect([shown, quiet]).toMatchObject([
        { out: expect.stringMatching(RESULT) as string, exitCode: 1, hasRead: false },
        { out: shown.out, exitCode: 1, hasRead: false },
      ]);
    });

    test('is confirmed once for each layout with --confirm', async () => {
      const confirm = (replies: readonly string[], text = content) =>
        typing(replies, text, '--source', 'TYPED', '--confirm');
      await expect(confirm(['true', 'no'])).rejects.toThrow('nothing was imported');
      await expect(confirm(['true'])).rejects.toThrow('nothing was imported');
      expect(await listStatements(api.pool, { limit: 1 })).not.toMatchObject([{ source: 'TYPED' }]);

      const money = ['compareMoney=true', 'Kulut', 'positive', 'EUR'];
      const { out, err } = await confirm(['maybe', 'true', ...money, 'yes']);
      for (const line of [
        /but "Net" is 752/,
        /must be|expected boolean/,
        /price +Price +2.5/,
        /not used +Kulut +2/,
        /2.5 +7.5 +-2 EUR/,
      ])
        expect(err).toMatch(line);
      expect(out).toMatch(RESULT);

      expect((await confirm([])).out).toMatch(RESULT);
      expect((await typing([], content, '--source', 'TYPED')).err).not.toContain('Columns of');
      const wider = content.replace('Kulut', 'Kulut,Note').concat(',new');
      await expect(confirm(['no'], wider)).rejects.toThrow('nothing was imported');
    });
  });
});
