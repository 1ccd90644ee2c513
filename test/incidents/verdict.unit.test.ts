import { judgePaging, type Notification, type Paging } from './verdict';

const page = (name: string, atMs = 60_000, isAboutMoney = false): Notification => ({
  atMs,
  isAboutMoney,
  pages: [{ name, summary: '' }],
});
const faultsOf = (expected: RegExp | 'nobody', change: Partial<Paging>) =>
  judgePaging(expected, { causedAtMs: 0, notifications: [], later: [], inhibited: [], ...change }).faults;

const THREE = [page('A'), page('B'), page('Cause', 180_000)];
const MONEY = page('DataLost', 60_000, true);
const NO_PAGE = 'no page matches /Cause/ within three minutes';

test.each<[string, Partial<Paging>, string[]]>([
  ['three notifications, and one about money', { notifications: [...THREE, MONEY] }, []],
  ['a late page', { notifications: [page('Cause', 180_001)] }, [NO_PAGE]],
  ['a cause that is only forecast', { notifications: [page('A')], later: [page('Cause')] }, [NO_PAGE]],
  [
    'a fourth notification later',
    { notifications: THREE, later: [page('C')] },
    ['too many notifications: A, B, Cause, C'],
  ],
  ['silenced pages', { notifications: THREE, inhibited: ['C', 'DataLost'] }, ['DataLost is silenced']],
  [
    'a silenced order that may be live',
    { notifications: THREE, inhibited: ['CancelUnanswered'] },
    ['CancelUnanswered is silenced'],
  ],
])('the incident drill judges %s', (_, paging, faults) => {
  expect(faultsOf(/Cause/, paging)).toEqual(faults);
});

test('a quiet case fails with any page, also a later one about money', () => {
  expect(faultsOf('nobody', {})).toEqual([]);
  expect(faultsOf('nobody', { later: [MONEY] })).toEqual(['it pages: DataLost']);
});
