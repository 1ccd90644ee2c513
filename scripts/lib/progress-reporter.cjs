'use strict';

const { writeFileSync } = require('node:fs');
const path = require('node:path');

const SLOWEST_FILES = 10;
/** The file descriptor that run.mjs prints. The tests don't have it, so nothing that they print gets between the results. */
const PROGRESS = 3;

const print = (text) => writeFileSync(PROGRESS, `${text}\n`);
const nameOf = ({ testFilePath }) => path.relative('test', testFilePath).replace('.test.ts', '');
const durationOf = ({ perfStats }) => perfStats.end - perfStats.start;
const describe = (result) => `${nameOf(result)} (${(durationOf(result) / 1000).toFixed(1)} s)`;

/** Prints a line for each test file when it ends, its failures, and at the end the slowest files. */
module.exports = class ProgressReporter {
  onTestFileResult(_, result, { testResults, numTotalTestSuites }) {
    const { failureMessage, console: printed = [] } = result;
    print(`${failureMessage ? '✗' : '✓'} ${testResults.length}/${numTotalTestSuites} ${describe(result)}`);
    if (failureMessage) print([...printed.map(({ message }) => message), failureMessage].join('\n'));
  }

  onRunComplete(_, { testResults }) {
    const slowest = testResults.toSorted((a, b) => durationOf(b) - durationOf(a)).slice(0, SLOWEST_FILES);
    print(['\nthe slowest files:', ...slowest.map(describe)].join('\n  '));
  }
};
