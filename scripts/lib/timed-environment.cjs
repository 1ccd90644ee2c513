'use strict';

const { readFileSync, writeFileSync } = require('node:fs');
const FastEnvironment = require('./fast-environment.cjs');

/** The file descriptor that run.mjs reads. The tests' processes don't have it, so nothing that they print gets between the results. */
const PROGRESS = 3;
const TICKS_PER_SECOND = 100;

/** Processor time of this process and, on Linux, of the programs that it has started and that have ended. */
function processorSeconds() {
  if (process.platform !== 'linux') return (process.cpuUsage().user + process.cpuUsage().system) / 1e6;
  const ticks = readFileSync('/proc/self/stat', 'utf8').split(') ').at(-1).split(' ').slice(11, 15);
  return ticks.reduce((sum, each) => sum + Number(each), 0) / TICKS_PER_SECOND;
}

/** test/support/load-files.ts has put each test file in a `describe` block with its name. */
const isFile = (block) => block?.parent !== undefined && block.parent.parent === undefined;

/** Reports each test file when it ends. The end of a test is an empty line, so that a long file isn't taken for one that hangs. */
module.exports = class TimedEnvironment extends FastEnvironment {
  #start;

  handleTestEvent({ name, describeBlock, test }) {
    if (name === 'test_done') writeFileSync(PROGRESS, '\n');
    if (name === 'hook_failure' || (name === 'test_done' && test.errors.length > 0))
      this.#start.failed = true;
    if (!isFile(describeBlock)) return;
    if (name === 'run_describe_start') this.#start = { ms: performance.now(), used: processorSeconds() };
    if (name !== 'run_describe_finish') return;
    const { ms, used, failed = false } = this.#start;
    const times = { seconds: (performance.now() - ms) / 1000, processorSeconds: processorSeconds() - used };
    writeFileSync(PROGRESS, `${JSON.stringify({ name: describeBlock.name, failed, ...times })}\n`);
  }
};
