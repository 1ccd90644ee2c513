import { openStatement, StatementError } from '../../src/files/statements/statement-file';
import type { StatementContent } from '../../src/contracts/statement-lines';
import type { StatementFormat } from '../../src/contracts/statements';
import { readStatement } from './read-exports';

const HEADER = 'executionId,symbol,side,quantity,price,executedAt';
const TRADE = {
  executionId: 'E-1',
  symbol: 'EURUSD',
  side: 'buy',
  quantity: '2.5',
  price: '1.0845',
  executedAt: '2026-03-14T09:26:53Z',
  busted: false,
};

const parseStatement = async (text: string, format: StatementFormat = {}): Promise<StatementContent> =>
  readStatement(await openStatement(() => [Buffer.from(text)], format));

describe('a statement', () => {
  test('as CSV has one trade per line', async () => {
    const text = `\uFEFF${HEADER}\nE-1,EURUSD,buy,2.50,1.0845,2026-03-14 09:26:53\n`;
    expect(await parseStatement(text)).toEqual({ trades: [TRADE], positions: [] });
  });

  test('as JSON lines has trades and positions', async () => {
    const lines = [TRADE, { accountId: 'acme', symbol: 'EURUSD', position: '-4' }];
    expect(await parseStatement(lines.map((line) => JSON.stringify(line)).join('\n'))).toEqual({
      trades: [TRADE],
      positions: [lines[1]],
    });
  });

  test('can have columns and values of its own', async () => {
    const text = 'Trade;Way;Qty;Px;Time;State\nE-1;B;2.5;1.0845;2026-03-14T10:26:53+01:00;X\n';
    const format = {
      delimiter: ';',
      columns: {
        ...{ executionId: 'Trade', side: 'Way', quantity: 'Qty', price: 'Px' },
        ...{ executedAt: 'Time', busted: 'State' },
      },
      constants: { symbol: 'EURUSD', accountId: 'acme' },
      values: { side: { B: 'buy', S: 'sell' }, busted: { X: 'true' } },
    };
    expect((await parseStatement(text, format)).trades).toEqual([
      { ...TRADE, accountId: 'acme', busted: true },
    ]);
  });

  test('can be a drop copy, in which busts and corrections change earlier trades', async () => {
    const { busted, ...trade } = TRADE;
    const fill = { source: 'S', type: 'FILL', accountId: 'acme', clientOrderId: '1', ...trade };
    const { quantity, price, ...rest } = fill;
    const lines = [
      fill,
      { ...fill, executionId: 'E-2' },
      { ...rest, type: 'BUST', executionId: 'E-3', refExecutionId: 'E-1' },
      { ...fill, type: 'CORRECT', executionId: 'E-4', refExecutionId: 'E-2', quantity: '3' },
      { ...rest, type: 'CANCELLED', executionId: 'E-5' },
    ];
    const { trades } = await parseStatement(lines.map((line) => JSON.stringify(line)).join('\n'));
    expect(trades).toMatchObject([
      { executionId: 'E-1', busted: true, quantity: '2.5' },
      { executionId: 'E-2', busted: false, quantity: '3' },
    ]);
  });

  test.each([
    ['nothing in it', '', 'no line names the columns'],
    [
      'a wrong value',
      `${HEADER}\nE-1,EURUSD,up,1,1,2026-03-14 09:26:53`,
      'line 2: side must be "buy" or "sell"',
    ],
    ['an unreadable line', '{"executionId"', 'line 1: is not valid JSON'],
    ['a line that is cut off', `${HEADER}\nE-1,EURUSD,buy`, 'line 2: is cut off'],
    [
      'a trade that occurs twice',
      `${HEADER}\n${'E-1,EURUSD,buy,1,1,2026-03-14 09:26:53\n'.repeat(2)}`,
      'line 3: E-1 occurs twice',
    ],
  ])('with %s is refused as a whole', async (_, text, message) => {
    const error = await parseStatement(text).catch((reason: unknown) => reason);
    expect(error).toBeInstanceOf(StatementError);
    expect((error as Error).message).toContain(message);
  });
});
