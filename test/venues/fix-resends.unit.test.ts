import { isSuperseded } from '../../src/venues/fix/resends';

const stored = (number: number, total = 1): string =>
  `8=FIX.4.4|9=60|35=8|34=${number}|52=20260314-09:00:00|150=I|14=${total}|10=001|`;
const RESENT = '8=FIX.4.4|9=90|35=8|34=7|43=Y|52=20260314-09:01:00|122=20260314-09:00:00|14=1|150=I|10=002|';

test('a resent message is skipped if it is stored, and a later one too', () => {
  expect(isSuperseded(RESENT, [stored(7), stored(9, 2)])).toBe(true);
});

test.each([
  ['it is not stored', [stored(6), stored(9)]],
  ['it is the latest one', [stored(6), stored(7), stored(6), '{"id":"A"}']],
  ['an earlier session has used its number', [stored(7, 0), stored(9)]],
  ['only an earlier session has had a higher number', [stored(9), stored(7)]],
])('a resent message is read if %s', (_, messages) => {
  expect(isSuperseded(RESENT, messages)).toBe(false);
});
