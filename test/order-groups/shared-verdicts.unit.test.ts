import { setImmediate as nextTurn } from 'node:timers/promises';
import { GateUnavailableError } from '../../src/quotes/client/gate-client';
import { sharedByBatch } from '../../src/services/tasks/order-groups';

test('a gate that fails is asked once in a batch, and leaves no unhandled rejection that would end the process', async () => {
  const askGate = jest.fn(() => Promise.reject(new GateUnavailableError('no verdict')));
  const ask = sharedByBatch(askGate);
  await expect(ask('EURUSD')).rejects.toThrow('no verdict');
  // Node.js reports an unhandled rejection now, and ends the process.
  await nextTurn();
  await expect(ask('USDJPY')).rejects.toThrow('no verdict');
  expect(askGate).toHaveBeenCalledTimes(1);
});
