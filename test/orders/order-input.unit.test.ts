import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { orderWorkflowId } from '../../src/domain/order';
import { findInputFault } from '../../src/domain/order-input';
import type { OrderWorkflowInput } from '../../workflows/messages';
import { anOrderCommand } from '../support/orders';

const command = anOrderCommand();
const valid = { command, sendWindowMs: 1, answerTimeoutMs: 1, maxSignalsPerRun: 1 };
const withCommand = (change: object) => ({ ...valid, command: { ...command, ...change } });
const withRequest = (change: object) => withCommand({ request: { ...command.request, ...change } });

test.each<[string, unknown]>([
  ['input must be an object', undefined],
  ['input must be an object', null],
  ['input must be an object', [valid]],
  ['input.command must be an object', command.request],
  ['input.command.request must be an object', { command: command.request }],
  ['input.command.request.accountId must be', withRequest({ accountId: 'a:b' })],
  ['input.command.request.side must be one of buy, sell', withRequest({ side: 'BUY' })],
  ['input.command.request.quantity must be a decimal string', withRequest({ quantity: 10 })],
  ['input.command.request.quantity must be a decimal string above zero', withRequest({ quantity: '0.0' })],
  ['input.command.request.limitPrice must be a decimal string', withRequest({ type: 'limit' })],
  ['input.command.request.limitPrice must be left out', withRequest({ limitPrice: '1' })],
  ['input.command.request must have the key in the workflow id', withRequest({ clientOrderId: 'another' })],
  ['input.command.requestHash must be', withCommand({ requestHash: 'x' })],
  ['input.command.sendBy must be an RFC 3339 timestamp', withCommand({ sendBy: 'in 2030' })],
  ['input.answerTimeoutMs must be a number', { ...valid, answerTimeoutMs: '30s' }],
  ['input.carried.accepted must be an object', { ...valid, carried: {} }],
])('a wrong input is told: %s', (fault, input) => {
  expect(findInputFault(input, orderWorkflowId(command.request))).toContain(fault);
});

// The file has an input of each form that the releases up to 0.10.0 have written. Their open runs are still stored.
test('every input that a release has written is valid', () => {
  const lines = readFileSync(join(__dirname, '..', 'releases', 'order-inputs.jsonl'), 'utf8').trim();
  const inputs = lines.split('\n').map((line) => JSON.parse(line) as OrderWorkflowInput);
  expect(inputs.length).toBeGreaterThan(20);
  expect(
    inputs.flatMap((input) => findInputFault(input, orderWorkflowId(input.command.request)) ?? []),
  ).toEqual([]);
});
