import type { StatementEntry } from '../../contracts/statement-lines';
import { NO_OMNIBUS, type StatementFormat, type StatementQuestion } from '../../contracts/statements';
import { ALL_CLIENTS } from '../../domain/trade-differences';

/** The firm's own account at a venue, in which the trades of all its clients are held. */

export function omnibusOf({ omnibus }: StatementFormat): string | undefined {
  return omnibus === NO_OMNIBUS ? undefined : omnibus;
}

/** A trade of the omnibus account is that of any client, and a position that of all. Its cash is no client's, so it gives no line. */
export function asClientsLine<Line extends StatementEntry>(line: Line, omnibus: string | undefined): Line[] {
  if (omnibus === undefined || (accountOfLine(line) ?? omnibus) !== omnibus) return [line];
  if ('position' in line) return [{ ...line, position: { ...line.position, accountId: ALL_CLIENTS } }];
  if (!('trade' in line)) return [];
  const { accountId, ...trade } = line.trade;
  return [{ ...line, trade }];
}

export function accountOfLine(line: StatementEntry): string | undefined {
  if ('trade' in line) return line.trade.accountId;
  if ('position' in line) return line.position.accountId;
  return ('cash' in line ? line.cash : line.balance).accountId;
}

/** Suggests the answer if a file names one account, and that is no client. */
export async function suggestOmnibus(
  accounts: ReadonlySet<string>,
  { omnibus }: StatementFormat,
  isClient: (accountId: string) => Promise<boolean>,
): Promise<StatementQuestion[]> {
  const [account] = accounts;
  if (account === undefined || accounts.size > 1 || omnibus === account || omnibus === NO_OMNIBUS) return [];
  if (await isClient(account)) return [];
  const question = `No client has the account ${account}. Is it the firm's account at the venue, with the trades of all clients?`;
  return [{ setting: 'omnibus', question, answers: [account, NO_OMNIBUS] }];
}
