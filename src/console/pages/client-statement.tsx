import type { ReactElement } from 'react';
import type { Report } from '../../contracts/day-report';
import { printedReport, type PrintedTable } from '../../contracts/printed-report';
import { nextDay } from '../../domain/trading-day';
import { useFilter } from '../frame/address';
import { api, useLive, useSession, type Reading } from '../api/api';
import { useInstruments } from '../api/books';
import { PATIENT, SLOWLY, useAccount, type Client } from '../api/client';
import { useToday } from '../api/clock';
import { DayFilter, useDay } from '../tables/filters';
import { Card, Data, Title } from '../frame/parts';

const OFFERED_MONTHS = 24;

/** What a client is sent: its statement of a month or a trading day, to print or to save as PDF. */
export function ClientStatementPage({ accountId }: { readonly accountId: string }): ReactElement {
  const today = useToday();
  const [{ month = today.slice(0, 7) }, change] = useFilter();
  const day = useDay('day');
  const firmName = useSession()?.firmName;
  const report = useReport(accountId, month, day);
  return (
    <>
      <Title>{`Statement of ${accountId}, ${day || month}`}</Title>
      <Card>
        <div className="filters">
          <label>
            Month
            <select
              value={day === '' ? month : ''}
              onChange={({ target }) => {
                change({ month: target.value, day: '' });
              }}
            >
              <option value="" hidden />
              {[...new Set([...monthsUntil(today), month])].map((each) => (
                <option key={each}>{each}</option>
              ))}
            </select>
          </label>
          <DayFilter label="Or one trading day" name="day" last={today} />
          {report.data === undefined ? null : <Print />}
        </div>
        {firmName === undefined ? (
          <p className="quiet">Set FIRM_NAME to print your firm&apos;s name at the top.</p>
        ) : null}
      </Card>
      <Data of={report}>{(data) => <Paper report={data} />}</Data>
    </>
  );
}

function useReport(accountId: string, month: string, day: string): Reading<Report> {
  const read = () =>
    day === ''
      ? api.GET(
          '/v1/operator/months/{accountId}/{month}',
          { params: { path: { accountId, month } } },
          PATIENT,
        )
      : api.GET('/v1/operator/days/{accountId}/{day}', { params: { path: { accountId, day } } }, PATIENT);
  return useLive<Report>(['statement', accountId, day || month], read, SLOWLY);
}

/** The latest first. */
function monthsUntil(today: string): readonly string[] {
  let day = today;
  return Array.from({ length: OFFERED_MONTHS }, () => {
    const month = day.slice(0, 7);
    day = nextDay(`${month}-01`, -1);
    return month;
  });
}

export function Print(): ReactElement {
  return (
    <button type="button" className="button main unprinted" onClick={window.print.bind(window)}>
      Print
    </button>
  );
}

/** The top of a page that a client is sent. Such a page has no links, because a PDF would keep the console's address. */
export function Letterhead({ accountId, title }: Client & { readonly title: string }): ReactElement {
  const [firmName, name] = [useSession()?.firmName, useAccount(accountId)?.displayName];
  return (
    <>
      {firmName === undefined ? null : <p className="firm">{firmName}</p>}
      <h2>{title}</h2>
      <p>
        {name === undefined ? 'Account' : `${name}, account`} {accountId}
      </p>
    </>
  );
}

function Paper({ report }: { readonly report: Report }): ReactElement {
  const instrumentOf = useInstruments();
  const { title, lines, tables } = printedReport(report, {
    tickSizeOf: (symbol) => instrumentOf(symbol)?.tickSize,
  });
  return (
    <section className="card paper" aria-label="Statement">
      <Letterhead accountId={report.accountId} title={title} />
      {lines.map((line) => (
        <p key={line}>{line}</p>
      ))}
      {tables.map((table) => (
        <Table key={table.title} {...table} />
      ))}
      {tables.length === 0 ? (
        <p className="empty">The account held nothing, and nothing was booked.</p>
      ) : null}
    </section>
  );
}

/** All rows are part of the page, so that all are printed. */
export function Table({ title, columns, rows }: PrintedTable): ReactElement {
  const classes = columns.map(({ isNumber, mayWrap }) => (isNumber ? 'num' : mayWrap ? 'wraps' : ''));
  return (
    <>
      <h3>{title}</h3>
      <div className="scrolls" role="region" aria-label={title} tabIndex={0}>
        <table>
          <thead>
            <tr>
              {columns.map(({ name }, column) => (
                <th key={name} scope="col" className={classes[column]}>
                  {name}
                </th>
              ))}
            </tr>
          </thead>
          <tbody>
            {rows.map((cells, row) => (
              <tr key={row}>
                {cells.map((cell, column) => (
                  <td key={column} className={classes[column]} data-name={columns[column]?.name}>
                    {cell}
                  </td>
                ))}
              </tr>
            ))}
          </tbody>
        </table>
      </div>
    </>
  );
}
