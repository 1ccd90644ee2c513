import vm, { Script, type Context, type RunningScriptOptions } from 'node:vm';
import { globalHandlers } from '@temporalio/worker/lib/workflow/vm-shared';

/**
 * Loaded in the thread that runs workflow code, before the SDK. It removes three things that take most of the thread's time:
 *
 * - The SDK takes a stack trace of every promise in a workflow, only for the query `__stack_trace`.
 * - The SDK limits the time of each entry into workflow code. Node starts a thread for that each time. If the process was
 *   frozen or its machine is busy, the limit ends the whole worker ("async hook stack has become corrupted").
 * - Node intercepts each access to a global of the sandbox, and the SDK swaps all of them whenever another workflow runs.
 */
globalHandlers['setPromiseHook'] = () => undefined;

const { runInContext } = Script.prototype; // oxlint-disable-line typescript/unbound-method -- called with `this` below
Script.prototype.runInContext = function (
  this: Script,
  context: Context,
  options: RunningScriptOptions = {},
) {
  const { timeout, ...others } = options;
  return runInContext.call(this, context, others) as unknown;
};

const { createContext, constants } = vm;
vm.createContext = (globals, options) =>
  Object.assign(createContext(constants.DONT_CONTEXTIFY, options), globals);
