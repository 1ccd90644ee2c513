import { readFileSync } from 'node:fs';
import { FixMessage, isoTime } from '../../src/fix/fix-message';

const HEADER = 'ExecID,ClOrdID,OrderID,Account,Symbol,Side,LastQty,LastPx,TransactTime';

/** The trade file that a back office would make from the log of QuickFIX/J's executor, with the firm's account FIRM1. */
export function tradeFileOf(logFile: string, earlierMs = 0): string {
  const rows = (readFileSync(logFile, 'latin1').match(/8=FIX.*/g) ?? [])
    .map((text) => new FixMessage(text))
    .filter((message) => message.get(35) === '8' && Number(message.get(32)) > 0)
    .map((message) => [
      ...[17, 11, 37].map((tag) => message.get(tag)),
      ...[
        'FIRM1',
        message.get(55),
        message.get(54) === '1' ? 'Buy' : 'Sell',
        message.get(32),
        message.get(31),
      ],
      new Date(Date.parse(isoTime(message.get(60) ?? message.get(52))!) - earlierMs).toISOString(),
    ]);
  return [HEADER, ...rows.map((row) => row.join()), ''].join('\n');
}
