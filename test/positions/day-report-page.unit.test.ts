import type { DayReport } from '../../src/contracts/day-report';
import { dayReportPage } from '../../src/http/reconciliation/day-report-formats';

const EMPTY: DayReport = {
  ...{ accountId: 'acme', day: '2026-03-13', closed: null },
  ...{ from: '2026-03-12T21:00:00.000Z', to: '2026-03-13T21:00:00.000Z' },
  ...{ realisedProfits: [], positions: [], trades: [], changes: [] },
  open: { orders: [], differences: [], adjustments: 0 },
};

test.each([
  ['USD', '1215.275', '1,215.28'],
  ['USD', '-416', '-416.00'],
  ['JPY', '-10350.4', '-10,350'],
  ['BTC', '0.123456785', '0.12345678'],
])('the page shows %s with its usual places', (currency, realisedProfit, shown) => {
  const page = dayReportPage({ ...EMPTY, realisedProfits: [{ currency, realisedProfit }] });
  expect(page).toContain(`<td>${currency}</td><td class="n">${shown}</td>`);
});

test('the page of a day without anything has no tables', () => {
  expect(dayReportPage(EMPTY)).not.toContain('<table>');
});

test('balances and fees keep the places of their entries, so that the page adds up', () => {
  const balance = {
    ...{ currency: 'USD', opening: '7702.496', closing: '7699.985', entries: [], lastSequence: 2 },
    ...{ realisedProfit: '0.399999999999999999', fees: '-2.515', income: '0.004' },
    netProfit: '-2.111000000000000001',
  };
  expect(dayReportPage({ ...EMPTY, balances: [balance] })).toContain(
    ['7,702.496', '7,699.985', '0.40', '-2.515', '0.004', '-2.111'].join('</td><td class="n">'),
  );
});
