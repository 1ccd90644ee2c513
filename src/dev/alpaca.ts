import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { loadStandaloneConfig } from '../config/config';
import type { Instrument } from '../contracts/instruments';
import { SAMPLES_AUTHOR } from '../db/audit-log';
import { decideTransfer } from '../db/money/transfers';
import type { PoolClient } from '../db/pool';
import { importInstruments, listInstruments } from '../db/trading/instruments';
import { applyWithPlan } from '../db/trading/trading-rules';
import { decimal, decimalOfDouble, ZERO } from '../domain/decimal';
import { roundPayable } from '../domain/payments';
import { UNCHECKED } from '../domain/plans';
import { AlpacaHttp } from '../venues/alpaca/http';
import { readInstrument, trialQuantity, trialSymbol } from '../venues/alpaca/instruments';
import { readQuotes } from '../venues/alpaca/quotes';
import { CAVEAT, isCoin, readAlpacaSettings } from '../venues/alpaca/settings';
import { TradingApi } from '../venues/alpaca/trading-api';
import { DEMO_ACCOUNT } from './first-data';
import { commandText } from './home';

/** The paper account of `npm start -- --venue alpaca`. */
export interface PaperAccount {
  readonly cash: string;
  readonly instruments: readonly Instrument[];
  readonly firstOrder: { readonly symbol: string; readonly quantity: string };
  /** For the welcome text. */
  readonly notice: string;
}

/** The quotes are polled once a second, and have the time of their last change. */
export const ALPACA_QUOTES = {
  QUOTE_SOURCE: 'alpaca',
  QUOTE_MAX_SILENCE_MS: '3000',
  QUOTE_MAX_SOURCE_AGE_MS: '60000',
};

const AUTHOR = { by: SAMPLES_AUTHOR, reason: 'from the paper account at Alpaca' };

/** Asks Alpaca before anything is downloaded or started, so that a mistake ends the start at once, with one sentence. */
export async function readPaperAccount(
  environment: NodeJS.ProcessEnv,
  dataDir: string,
): Promise<PaperAccount> {
  const config = loadStandaloneConfig({ ...ALPACA_QUOTES, ...environment });
  const settings = readAlpacaSettings(config);
  if (settings.ALPACA_ACCOUNT !== DEMO_ACCOUNT)
    throw new Error(
      `ALPACA_ACCOUNT must be unset, because this system trades with the account ${DEMO_ACCOUNT}`,
    );
  const api = new TradingApi(settings);
  const { id, cash } = await api.account();
  const file = join(dataDir, 'alpaca-account');
  if (!existsSync(file)) writeFileSync(file, id);
  if (readFileSync(file, 'utf8') !== id)
    throw new Error(
      `the keys belong to another Alpaca account than at the first start; use the earlier keys, or after a reset remove ${dataDir}`,
    );

  const symbol = trialSymbol(settings);
  const others = settings.ALPACA_SYMBOLS.filter((each) => each !== symbol);
  const data = new AlpacaHttp(settings.ALPACA_DATA_URL, settings);
  const shares = settings.ALPACA_SYMBOLS.filter((each) => !isCoin(each));
  // Coins can be traded without the quotes of shares, and quote-health reports their failure.
  const ofShares = shares.length === 0 ? undefined : await readQuotes(data, shares).catch(() => undefined);
  const describe = (each: string): Promise<Instrument> =>
    readInstrument(api, each, decimalOfDouble(ofShares?.quotes.get(each)?.bid ?? 0));
  const instruments = await Promise.all([describe(symbol), ...others.map(describe)]);
  const { quotes } = await readQuotes(data, [symbol]);
  const ask = decimalOfDouble(quotes.get(symbol)?.ask ?? 0);
  const quantity = ask.gt(ZERO) ? trialQuantity(instruments[0], ask) : instruments[0].minQuantity;
  const notice = `
${CAVEAT}
Test it on your account with: ${commandText('alpaca-check')}

Coins trade at any hour, and shares from 09:30 to 16:00 in New York. An order is refused if its quote
is older than ${config.QUOTE_MAX_SOURCE_AGE_MS / 1000} s, or if Alpaca has not answered for ${config.QUOTE_MAX_SILENCE_MS / 1000} s.
`;
  return { cash, instruments, firstOrder: { symbol, quantity }, notice };
}

/** Defines the symbols that have no instrument yet. A new database also gets Alpaca's cash. */
export async function enterPaperAccount(
  connection: PoolClient,
  { cash, instruments }: Pick<PaperAccount, 'cash' | 'instruments'>,
  isNew: boolean,
): Promise<void> {
  const defined = new Set((await listInstruments(connection)).map(({ symbol }) => symbol));
  const added = instruments.filter(({ symbol }) => !defined.has(symbol));
  if (added.length > 0) await importInstruments(connection, added, AUTHOR);
  // Alpaca checks the buying power.
  if (isNew)
    await applyWithPlan(
      connection,
      { accountId: DEMO_ACCOUNT, plan: UNCHECKED, reason: AUTHOR.reason },
      AUTHOR.by,
    );
  const amount = roundPayable({ available: cash, payable: cash }, 'USD');
  if (!isNew || decimal(amount).lte(ZERO)) return;
  const deposit = { kind: 'DEPOSIT', transferId: 'first-USD', currency: 'USD', amount } as const;
  await decideTransfer(connection, { ...deposit, accountId: DEMO_ACCOUNT, reason: AUTHOR.reason }, AUTHOR.by);
}
