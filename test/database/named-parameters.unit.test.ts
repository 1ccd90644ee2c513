import { withNamedParameters } from '../../src/db/named-parameters';

test('each name gets one number, and the statement stays prepared', () => {
  const statement = withNamedParameters({
    name: 'a',
    text: 'select @price::text, @priceLimit, @price, @side',
  });
  expect(statement({ side: undefined, priceLimit: '2', price: '1' })).toEqual({
    name: 'a',
    text: 'select $1::text, $2, $1, $3',
    values: ['1', '2', undefined],
  });
});

test.each([`'a@b $1'`, `'it''s @b'`, '"@b"', `-- the order's @b\n`, 'a @> b', 'a <@b', 'a @@b'])(
  '%j has no parameter',
  (sql) => {
    const statement = withNamedParameters({ text: `${sql} @id ${sql}` });
    expect(statement({ id: 1 }).text).toBe(`${sql} $1 ${sql}`);
  },
);

test('a missing value, a surplus one and a numbered parameter are faults', () => {
  const statement = withNamedParameters({ text: 'select @id' });
  expect(() => statement({ di: 1 })).toThrow('@id needs a value');
  expect(() => statement({ id: 1, side: 'buy' })).toThrow('the statement has no @side');
  expect(() => withNamedParameters({ text: 'select @id, $1' })).toThrow('no numbered one');
});
