import { changesOf, changeText } from '../../src/console/format/changes';

test.each([
  [null, null, []],
  [{}, {}, []],
  [
    { state: 'ACTIVE', maxOpenOrders: 5 },
    { state: 'ACTIVE', maxOpenOrders: null },
    ['Max open orders: 5 → none'],
  ],
  [null, { quantity: '0.100000000000000001', exceptions: [] }, ['Quantity: none → 0.100000000000000001']],
  [{ 'eur/USD': { quantity: '1' } }, {}, ['eur/USD · Quantity: 1 → none']],
  [{ attention: ['a', 'b'] }, { attention: ['b'] }, ['Attention: a, b → b']],
])('the audit log shows what differs between %j and %j', (before, after, texts) => {
  expect(changesOf(before, after).map(changeText)).toEqual(texts);
});
