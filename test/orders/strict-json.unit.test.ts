import { MAX_DEPTH, parseStrictJson } from '../../src/http/parse-request';

const parse = (text: string): unknown => parseStrictJson(Buffer.from(text, 'utf8'));

describe('strict JSON parsing', () => {
  test.each([
    '{"a":1,"b":{"a":2},"c":[{"a":3},{"a":4}]}',
    '{"a":"a","b":"a","c":"\\"a\\":"}',
    '{"a\\\\":1,"a":2}',
    '{"a:":1,"a":"{\\"a\\":[}"}',
    '["a","a",{"a":":"}]',
    '{"__proto__":1,"constructor":2}',
    ' \n\t{ "a" : 1 , "b" : "\u2028" } ',
    '"text"',
    '1.50',
    'null',
  ])('%s gives the same value as JSON.parse', (text) => {
    expect(JSON.stringify(parse(text))).toBe(JSON.stringify(JSON.parse(text)));
  });

  test.each([
    ['{"a":1,"a":1}', '"a"'],
    ['{"a":1,"b":2,"a":{}}', '"a"'],
    ['{"x":[{"b":{"k":1,"k":2}}]}', '"k"'],
    ['{"a":1,"\\u0061":2}', '"a"'],
    ['{"":1,"":2}', '""'],
    ['{"\\"":1,"\\"":2}', '"\\""'],
    ['{"a\\\\":1,"a\\\\":2}', '"a\\\\"'],
    ['{"__proto__":1,"__proto__":1}', '"__proto__"'],
    ['{"a":"\\\\","a":1}', '"a"'],
  ])('%s is refused because of the key %s', (text, name) => {
    expect(() => parse(text)).toThrow(`has the duplicate key ${name}`);
  });

  test.each(['', '{', '{"a":01}', "{'a':1}", '{"a":1,}', 'undefined', '{"a":NaN}', '\u0000'])(
    '%j is refused because it is not JSON',
    (text) => {
      expect(() => parse(text)).toThrow('the request body is not valid JSON');
    },
  );

  test('bytes that are not UTF-8 are refused', () => {
    expect(() => parseStrictJson(Buffer.from([0x22, 0xff, 0x22]))).toThrow('is not valid UTF-8');
    // An unpaired surrogate, which some encoders write.
    expect(() => parseStrictJson(Buffer.from([0x22, 0xed, 0xa0, 0x80, 0x22]))).toThrow('is not valid UTF-8');
  });

  test('deep nesting is refused', () => {
    const nested = (depth: number): string => '['.repeat(depth) + ']'.repeat(depth);
    expect(parse(nested(MAX_DEPTH))).toBeInstanceOf(Array);
    expect(() => parse(nested(MAX_DEPTH + 1))).toThrow(`deeper than ${MAX_DEPTH} levels`);
  });

  // In quadratic time, this would never end.
  test('a body full of escaped quotes is parsed', () => {
    const value = { a: '\\"'.repeat(500_000) };
    expect(parse(JSON.stringify(value))).toEqual(value);
  });
});
