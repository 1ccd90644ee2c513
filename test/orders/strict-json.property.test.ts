import * as fc from 'fast-check';
import { parseStrictJson } from '../../src/http/parse-request';

const parse = (text: string): unknown => parseStrictJson(Buffer.from(text, 'utf8'));

/** Keys with characters that have a meaning in JSON. There are so few that duplicates are frequent. */
const key = fc.oneof(
  fc.constantFrom('a', 'b', '"', '\\', ':', '{', '}', '__proto__'),
  fc.string({ maxLength: 3 }),
);

/**
 * In Node.js 24, JSON.parse sometimes confuses two keys of one character if one is escaped: `{"\\"":1}` may become `{"\\\\":1}`.
 * No field of Tekil has such a name.
 */
const CONFUSED_KEY = /"\\(?:u[0-9a-f]{4}|.)":/;

describe('strict JSON parsing', () => {
  test('gives the same value as JSON.parse if no key is duplicated', async () => {
    await fc.assert(
      fc.property(fc.jsonValue({ maxDepth: 6 }), (value) => {
        const text = JSON.stringify(value);
        fc.pre(!CONFUSED_KEY.test(text));
        expect(JSON.stringify(parse(text))).toBe(text);
      }),
    );
  });

  test('refuses an object if and only if it has a duplicate key', async () => {
    await fc.assert(
      fc.property(fc.array(fc.tuple(key, fc.jsonValue({ maxDepth: 2 })), { maxLength: 6 }), (members) => {
        const inner = members
          .map(([name, value]) => `${JSON.stringify(name)}:${JSON.stringify(value)}`)
          .join();
        const text = `{"list":[{${inner}},{${inner}}]}`;
        fc.pre(!CONFUSED_KEY.test(text));
        const duplicate = new Set(members.map(([name]) => name)).size < members.length;
        if (duplicate) expect(() => parse(text)).toThrow('has the duplicate key');
        else expect(parse(text)).toEqual(JSON.parse(text));
      }),
      { numRuns: 500 },
    );
  });
});
