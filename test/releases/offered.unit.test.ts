import { brokenOffers, describeBroken } from './broken-offers';
import { EXCEPTIONS } from './exceptions';
import { offeredToday, type Subject } from './offered';
import { loadDecoder } from '../../src/quotes/feed/quote-decoder';
import { LATEST_RELEASE, offeredFile, readRecord } from './records';

const today = offeredToday();
const subjects = Object.keys(today) as Subject[];

describe(`a program written for release ${LATEST_RELEASE}`, () => {
  const broken = subjects.flatMap((subject) => brokenOffers(subject, readRecord(subject), today[subject]));
  const isException = (change: { readonly place: string; readonly what: string }): boolean =>
    EXCEPTIONS.some(({ place, what }) => place === change.place && what === change.what);

  test('finds everything that the release offered', () => {
    expect(broken.filter((change) => !isException(change)).map(describeBroken)).toEqual([]);
  });

  test('can be a decoder of quotes', () => {
    const decoder = loadDecoder(offeredFile('csv-decoder.cjs'));
    const decoded = ['Q,EURUSD,1.0852,1.0854,1773482400123456', 'S,the market is open', 'X'].map((message) =>
      decoder.decode(Buffer.from(message)),
    );
    expect(decoded).toEqual([
      { kind: 'tick', symbol: 'EURUSD', bid: 1.0852, ask: 1.0854, sourceTimeMs: 1_773_482_400_123.456 },
      { kind: 'no_quote' },
      { kind: 'unread', fault: 'type' },
    ]);
  });

  test('has no exception for something that did not change', () => {
    const changes = broken.map(({ place, what }) => `${place}: ${what}`);
    expect(EXCEPTIONS.filter(({ place, what }) => !changes.includes(`${place}: ${what}`))).toEqual([]);
  });
});
