'use strict';

const vm = require('node:vm');
const { TestEnvironment } = require('jest-environment-node');

/**
 * Jest's environment for Node.js, with an ordinary global object. Jest's own is a proxy, which makes each use of `Math`, `Object` or
 * `Promise` a call into C++. It only serves to free memory between test files, and a job is a single file to Jest.
 */
module.exports = class FastEnvironment extends TestEnvironment {
  constructor(config, context) {
    const { createContext } = vm;
    vm.createContext = () => createContext(vm.constants.DONT_CONTEXTIFY);
    try {
      super(config, context);
    } finally {
      vm.createContext = createContext;
    }
  }
};
