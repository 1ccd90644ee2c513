import { z } from 'zod';
import { schedulePrices, scheduleScope, type SchedulePrices } from '../../contracts/commissions';
import { accountIdField } from '../../contracts/fields';
import {
  holidayLine,
  instrumentLine,
  marginRatesBody,
  moneyTermsBody,
  type Holiday,
  type Instrument,
  type MarginRates,
} from '../../contracts/instruments';
import type { PublishedAction } from '../../contracts/published';
import { venueBody } from '../../contracts/venues';
import type { MoneyTerms } from '../../domain/settlement';
import { TRADING_STATES } from '../../domain/trading-rules';
import { lockSubject } from '../audit-log';
import { changeTerms } from '../positions/change-terms';
import { changeRates, findRates } from '../trading/rates';
import { changeSchedule, lockSchedule, subjectOfSchedule } from '../money/commission-schedules';
import { findTerms } from '../money/terms';
import { expireApiKey, limitAccount, listApiKeys, revokeApiKey, type ApiKeyRow } from '../operators/api-keys';
import { firstRow, type PoolClient } from '../pool';
import { importHolidays, listHolidays } from '../trading/holidays';
import { importInstruments, listInstruments, removeInstruments } from '../trading/instruments';
import { applyVenueChange, findVenueTerms, lockRouting } from '../venues/venues';
import { accountName } from './name-setting';
import { autoClose } from './lost-closings';
import { defaultPlan, planTerms } from './lost-plans';
import { convertingInstrument, operatorPrice } from './price-settings';
import { tradingRule } from './rule-setting';
import { merge, present, type Setting, type Values } from './setting';
import { lowerRates, stricterHoliday, stricterInstrument } from './stricter';

/** The actions that can restrict trading, read as what they have set. Of several that set the same value, only the last one matters. */

const SETTINGS: ReadonlyMap<string, (action: PublishedAction) => Setting> = new Map(
  Object.entries({
    'change trading rule': tradingRule,
    'change venue': venueTerms,
    'revoke API key': revocation,
    'rotate API key': expiry,
    'expire API key': expiry,
    'limit requests': requestLimit,
    'name account': accountName,
    'import instruments': instruments,
    'remove instruments': instruments,
    'set instrument terms': instrumentTerms,
    'set margin rates': marginRates,
    'set converting instrument': convertingInstrument,
    'set price': operatorPrice,
    'import holidays': holidays,
    'change commission': commission,
    'change plan commission': commission,
    'change plan': planTerms,
    'set default plan': defaultPlan,
    'set auto-close': autoClose,
  }),
);

export const SETTING_ACTIONS: readonly string[] = [...SETTINGS.keys()];

/** Returns undefined for another kind of action, and if the message lacks the values. */
export function settingOf(action: PublishedAction): Setting | undefined {
  try {
    return SETTINGS.get(action.action)?.(action);
  } catch (error) {
    if (error instanceof z.ZodError || error instanceof SyntaxError) return undefined;
    throw error;
  }
}

function venueTerms({ subject: venue, input, after }: PublishedAction): Setting<{ readonly value: unknown }> {
  const settable = z.object(venueBody.shape).pick({ state: true, stopOrders: true }).partial();
  const valuesOf = (terms: unknown) =>
    new Map(Object.entries(settable.parse(terms)).map(([name, value]) => [name, { value }]));
  const { stateReason, note } = z
    .object({ stateReason: z.string().nullable(), note: z.string().nullish() })
    .parse(after);
  const fromLoosest: readonly unknown[] = [...TRADING_STATES, true, false];
  return {
    name: `venue ${venue}`,
    values: valuesOf(input),
    read: async (connection) => {
      await lockRouting(connection);
      return valuesOf((await findVenueTerms(connection, venue)) ?? {});
    },
    write: (connection, changes, { by, reason }) => {
      const terms = Object.fromEntries([...changes].map(([name, term]) => [name, term?.value]));
      return applyVenueChange(
        connection,
        venue,
        { ...terms, ...(note == null ? {} : { note }), reason: stateReason ?? reason },
        by,
      );
    },
    restrict: (current, lost) =>
      merge(current, lost, (one, other) =>
        fromLoosest.indexOf(one.value) > fromLoosest.indexOf(other.value) ? one : other,
      ),
  };
}

function revocation({ subject }: PublishedAction): Setting<boolean> {
  const [keyId = ''] = subject.split(' ');
  return {
    ...keyRestriction(keyId, `revocation of API key ${keyId}`, ({ revokedAt }) => revokedAt !== null),
    write: (connection, _, author) => revokeApiKey(connection, keyId, author),
  };
}

function expiry({ input }: PublishedAction): Setting<boolean> {
  const end = z.object({ keyId: z.string(), expiresAt: z.iso.datetime() }).parse(input);
  const isInForce = ({ expiresAt }: ApiKeyRow): boolean =>
    expiresAt !== null && expiresAt <= new Date(end.expiresAt);
  return {
    ...keyRestriction(end.keyId, `expiry of API key ${end.keyId} at ${end.expiresAt}`, isInForce),
    write: (connection, _, author) => expireApiKey(connection, end, author),
  };
}

/** Something that is never taken back. It is in force for a key that the backup doesn't have. */
function keyRestriction(
  keyId: string,
  name: string,
  isInForce: (key: ApiKeyRow) => boolean,
): Omit<Setting<boolean>, 'write'> {
  return {
    name,
    values: new Map([['', true]]),
    read: async (connection) =>
      new Map([['', (await listApiKeys(connection)).every((key) => key.keyId !== keyId || isInForce(key))]]),
    restrict: (_, lost) => lost,
  };
}

function requestLimit({ input }: PublishedAction): Setting<number> {
  const { accountId, requestsPerSecond } = z
    .object({ accountId: accountIdField, requestsPerSecond: z.int().nullable() })
    .parse(input);
  return {
    name: `request limit of ${accountId}`,
    values: new Map([['', requestsPerSecond ?? undefined]]),
    read: async (connection) => {
      await lockSubject(connection, accountId);
      const row = await firstRow<{ limit: number }>(connection, {
        text: 'select requests_per_second as "limit" from account_limits where account_id = $1::text',
        values: [accountId],
      });
      return new Map([['', row?.limit]]);
    },
    write: (connection, changes, author) =>
      limitAccount(connection, accountId, changes.get('') ?? null, author),
    restrict: (current, lost, usual) =>
      (lost.get('') ?? usual) <= (current.get('') ?? usual) ? lost : current,
  };
}

function instruments(action: PublishedAction): Setting<Instrument> {
  return {
    name: 'instruments',
    values: changedRows(action, instrumentLine),
    read: async (connection) => {
      await lockSubject(connection, 'instruments');
      return new Map(
        (await listInstruments(connection)).map((row) => [row.symbol, parseRow(instrumentLine, row)]),
      );
    },
    write: async (connection, changes, author) => {
      await removeInstruments(
        connection,
        [...changes.keys()].filter((symbol) => changes.get(symbol) === undefined),
        author,
        { allowCloseOut: true, isJudged: false },
      );
      if (present(changes).length > 0)
        await importInstruments(connection, present(changes), author, {
          restate: true,
          allowCloseOut: true,
          isJudged: false,
        });
    },
    restrict: (current, lost) => {
      const known = new Map([...lost].filter(([symbol]) => current.has(symbol)));
      // Without any instrument, every symbol can be traded.
      const leavesSome = (changes: Values<Instrument>): boolean =>
        present(new Map([...current, ...changes])).length > 0;
      return merge(current, [known, lost].find(leavesSome) ?? current, stricterInstrument);
    },
  };
}

/** Balances are only right with the terms by which they were posted, so these never wait for an operator. */
function instrumentTerms(action: PublishedAction): Setting<MoneyTerms> {
  return {
    name: 'instrument terms',
    values: changedRows(action, moneyTermsBody),
    read: async (connection) => {
      await lockSubject(connection, 'instruments');
      return findTerms(connection);
    },
    write: (connection, changes, author) =>
      changeTerms(
        connection,
        new Map([...changes].map(([symbol, terms]) => [symbol, moneyTermsBody.parse(terms)])),
        author,
      ),
    restrict: (_, lost) => lost,
  };
}

function marginRates(action: PublishedAction): Setting<MarginRates> {
  return {
    name: 'margin rates',
    values: changedRows(action, marginRatesBody),
    read: async (connection) => {
      await lockSubject(connection, 'instruments');
      return findRates(connection);
    },
    write: changeRates,
    // An account that holds a symbol without a rate is never closed out, so a first rate waits.
    restrict: (current, lost) =>
      merge(current, new Map([...lost].filter(([symbol]) => current.has(symbol))), lowerRates),
  };
}

/** An order keeps the schedule of its acceptance for good, so the lost one never waits for an operator. */
function commission({ input, after }: PublishedAction): Setting<SchedulePrices> {
  const scope = scheduleScope.parse(input);
  return {
    name: `commission schedule ${subjectOfSchedule(scope)}`,
    values: new Map([['', schedulePrices.nullish().parse(after) ?? undefined]]),
    read: async (connection) => new Map([['', await lockSchedule(connection, scope)]]),
    write: (connection, changes, author) => changeSchedule(connection, scope, changes.get(''), author),
    restrict: (_, lost) => lost,
  };
}

function holidays(action: PublishedAction): Setting<Holiday> {
  const read = async (connection: PoolClient): Promise<Values<Holiday>> => {
    await lockSubject(connection, 'holidays');
    return new Map(
      (await listHolidays(connection)).map((row) => [
        `${row.calendar} ${row.date}`,
        parseRow(holidayLine, row),
      ]),
    );
  };
  return {
    name: 'holidays',
    values: changedRows(action, holidayLine),
    read,
    write: async (connection, changes, author) =>
      importHolidays(connection, present(new Map([...(await read(connection)), ...changes])), author),
    restrict: (current, lost) =>
      merge(current, new Map([...lost].filter(([, day]) => day !== undefined)), stricterHoliday),
  };
}

const rowsField = z.record(z.string(), z.looseObject({}));

function changedRows<T>({ before, after }: PublishedAction, line: z.ZodType<T>): Values<T> {
  return new Map<string, T | undefined>([
    ...Object.keys(rowsField.parse(before)).map((key) => [key, undefined] as const),
    ...Object.entries(rowsField.parse(after)).map(([key, row]) => [key, parseRow(line, row)] as const),
  ]);
}

/** A null in the database is an empty column in a file. */
function parseRow<T>(line: z.ZodType<T>, row: object): T {
  return line.parse(
    Object.fromEntries(Object.entries(row).map(([name, value]) => [name, value ?? undefined])),
  );
}

/** Returns the values that differ from the present ones, and that no later action has set. */
export function changesOf(
  { name, values }: Pick<Setting, 'name' | 'values'>,
  current: Values,
  later: readonly (Setting | undefined)[] = [],
): Values {
  const rivals = later.filter((other) => other?.name === name);
  const differing = [...values].filter(
    ([key, value]) => JSON.stringify(value) !== JSON.stringify(current.get(key)),
  );
  return new Map(differing.filter(([key]) => !rivals.some((other) => other?.values.has(key) === true)));
}
