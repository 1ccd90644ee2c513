import { readdirSync, readFileSync } from 'node:fs';
import { CASES } from './dialogs/all-dialogs';

const FOLDER = 'src/console';
/** It has no form, and leaves no entry in the audit log. dialogs.browser.test.ts has a test of its own for it. */
const SIGN_OUT = 'frame/sign-out.tsx';

const SOURCES = readdirSync(FOLDER, { recursive: true, encoding: 'utf8' })
  .filter((file) => /\.tsx?$/.test(file) && !file.startsWith('actions/'))
  .map((file) => ({ file, text: readFileSync(`${FOLDER}/${file}`, 'utf8') }));

test('every dialog that changes something has a case in test/operators/dialogs', () => {
  const inSource = SOURCES.filter(({ file }) => file !== SIGN_OUT).flatMap(({ file, text }) =>
    [...text.matchAll(/<Action\b|\buseLifeCycle[<(]/g)].map(() => file),
  );
  const inCases = Object.entries(CASES).flatMap(([file, cases]) =>
    cases.filter(({ isVariant }) => isVariant !== true).map(() => file),
  );
  expect(inCases.toSorted()).toEqual(inSource.toSorted());
});

test('each case has the name of its dialog', () => {
  const lacking = SOURCES.flatMap(({ file, text }) =>
    [...text.matchAll(/<Action\s+name="([^"]+)"/g)]
      .filter(([, name]) => CASES[file]?.some((each) => each.name === name) !== true)
      .map(([, name]) => `${file}: ${name}`),
  );
  expect(lacking).toEqual([]);
});
