// runs: system
import { offeredTypes } from './offered-types';
import { LATEST_RELEASE, readTypes } from './records';
import { brokenTypes } from './type-changes';

test(`a program that compiled against release ${LATEST_RELEASE} still compiles`, async () => {
  expect(await brokenTypes(readTypes(), offeredTypes())).toBe('');
});

test("today's types can be compared, so that their record will pass", async () => {
  expect(await brokenTypes(offeredTypes(), offeredTypes())).toBe('');
});

test.each([
  ['a type is gone', 'src/venues/kit/index', 'Backlog, ', '', 'Backlog'],
  ['an option becomes required', 'src/venues/kit/adapter-options', ' ids?:', ' ids:', 'ids'],
  ['a result loses a field', 'client/tekil', 'readonly replayed: boolean;', '', 'replayed'],
])('the comparison notices that %s', async (_, file, text, replacement, name) => {
  const released = readTypes();
  const path = `dist/${file}.d.ts`;
  const files = { ...released.files, [path]: released.files[path]!.replace(text, replacement) };
  expect(await brokenTypes(released, { ...released, files })).toContain(`'${name}'`);
});
