import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { orderWorkflowId } from '../../src/domain/order';
import { findInputFault } from '../../src/domain/order-input';
import type { OrderWorkflowInput } from '../../workflows/messages';
import { historiesOf, STORED_RECORDS } from '../releases/stored';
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

interface History {
  readonly events: {
    readonly workflowExecutionStartedEventAttributes: {
      readonly workflowType: { readonly name: string };
      readonly input: { readonly payloads: { readonly data: string }[] };
    };
  }[];
}

// A replay can't tell, because it skips the check in a run of an earlier release.
test('every input that a release has written is valid', () => {
  const folder = join(__dirname, '..', 'system', 'histories');
  const files = readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter((file) =>
    file.endsWith('.json'),
  );
  const histories = [
    ...files.map((file) => JSON.parse(readFileSync(join(folder, file), 'utf8')) as unknown),
    ...STORED_RECORDS.flatMap(historiesOf).map(({ history }) => history),
  ] as History[];
  const inputs = histories
    .map(({ events }) => events[0]!.workflowExecutionStartedEventAttributes)
    .filter(({ workflowType }) => workflowType.name === 'orderWorkflow')
    .map(
      ({ input }) =>
        JSON.parse(Buffer.from(input.payloads[0]!.data, 'base64').toString()) as OrderWorkflowInput,
    );
  expect(inputs.length).toBeGreaterThan(100);
  expect(
    inputs.flatMap((input) => findInputFault(input, orderWorkflowId(input.command.request)) ?? []),
  ).toEqual([]);
});
