'use strict';

const { default: Sequencer } = require('@jest/test-sequencer');
const { KINDS, kindOf, suiteOf } = require('./suites.cjs');

const rank = ({ path }) => KINDS.indexOf(kindOf(path));

/**
 * A long test that started last would keep one core busy while the others are idle, so slow kinds come first. The files that
 * start a whole system are spread among the light ones, because they would starve each other.
 */
module.exports = class SlowestFirst extends Sequencer {
  sort(tests) {
    const sorted = super.sort(tests).toSorted((a, b) => rank(a) - rank(b));
    const heavy = sorted.filter(({ path }) => suiteOf(path) === 'promises');
    const others = sorted.filter((test) => !heavy.includes(test));
    const distance = Math.floor(others.length / (2 * heavy.length));
    for (const [index, test] of heavy.entries()) others.splice(index * distance, 0, test);
    return others;
  }
};
