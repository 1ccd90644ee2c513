import { randomUUID } from 'node:crypto';
import { CompressionTypes, type Message } from 'kafkajs';
import { allowNullHeaders } from './null-headers';
import { aMessage, anEvent } from '../support/execution-events';
import { seeded } from '../support/seeded';
import { startSystem, type TestSystem } from '../support/system';
import { waitFor } from '../support/wait-for';

const RECORDS_PER_BATCH = 2_000;
/** fill-bridge would end if it kept the records, or if one of them took much memory. */
const HEAP_MB = 256;

/** Random records, about one in a hundred of which is a valid execution. */
function recordGenerator(seed: number): () => { readonly isValid: boolean; readonly record: Message } {
  const random = seeded(seed);
  const below = (limit: number): number => Math.floor(random() * limit);
  const noise = Buffer.from(Array.from({ length: 4_096 }, () => below(256)));
  const bytes = (): Buffer => Buffer.from(noise.subarray(below(2_000), 2_000 + below(300)));
  const event = () => anEvent({ clientOrderId: `f-${below(1_000)}`, executionId: randomUUID() });
  const values: readonly (() => Buffer | string | null)[] = [
    () => null,
    () => '',
    bytes,
    () => JSON.stringify({ ...event(), [`x${below(9)}`]: 1 }),
    () => JSON.stringify(event()).slice(0, below(200)),
    () => '['.repeat(below(5_000)),
    () => JSON.stringify({ ...event(), quantity: '9'.repeat(below(3_000)) }),
  ];
  const headers = (): Record<string, string> | undefined => {
    const names = ['constructor', '__proto__', '', 'x'.repeat(300), 'null'];
    const name = names[below(names.length * 4)];
    if (name === undefined) return undefined;
    return Object.fromEntries([[name, name === 'null' ? (null as unknown as string) : 'value']]);
  };
  return () => {
    const isValid = random() < 0.01;
    const { key, value } = aMessage(event());
    const content = isValid ? value : values[below(values.length)]!();
    const chosenKey = isValid || random() < 0.8 ? key : random() < 0.5 ? null : bytes();
    const chosenHeaders = headers();
    const record = {
      key: chosenKey,
      value: content,
      ...(chosenHeaders === undefined ? {} : { headers: chosenHeaders }),
    };
    return { isValid, record };
  };
}

/** Tests that fill-bridge accounts for `count` random records and isn't harmed by them. */
export function testRandomRecords(count: number, timeoutMs: number): void {
  describe('random records on the executions topic', () => {
    let system: TestSystem;
    beforeAll(async () => {
      system = await startSystem({ services: [] });
    });
    afterAll(() => system.stop());

    test(
      'are all accounted for, and fill-bridge survives them in little memory',
      async () => {
        const spy = allowNullHeaders();
        const next = recordGenerator(7);
        const { kafka, names } = system.topics;
        const producer = kafka.producer();
        await producer.connect();
        let valid = 0;
        for (let sent = 0; sent < count; sent += RECORDS_PER_BATCH) {
          const records = Array.from({ length: RECORDS_PER_BATCH }, next);
          valid += records.filter(({ isValid }) => isValid).length;
          const compression = sent % 4_000 === 0 ? CompressionTypes.GZIP : CompressionTypes.None;
          const messages = records.map(({ record }) => record);
          await producer.send({ topic: names.executions, compression, messages });
        }
        await producer.disconnect();
        spy.mockRestore();

        const transactional = kafka.producer({
          transactionalId: randomUUID(),
          maxInFlightRequests: 1,
          idempotent: true,
        });
        await transactional.connect();
        for (const end of ['abort', 'commit'] as const) {
          const transaction = await transactional.transaction();
          await transaction.send({
            topic: names.executions,
            messages: [aMessage(anEvent({ executionId: end }))],
          });
          await transaction[end]();
        }
        await transactional.disconnect();

        const bridge = await system.start('fill-bridge', {
          NODE_OPTIONS: `--max-old-space-size=${HEAP_MB}`,
        });
        const group = system.env['KAFKA_EXECUTIONS_GROUP_ID']!;
        await waitFor('every record', async () => (await system.topics.lagOf(group)) === 0, timeoutMs);
        const countOf = (verdict: string) => bridge.metric('tekil_fill_bridge_messages_total', { verdict });
        expect(await countOf('delivered')).toBe(valid + 1);
        expect(await countOf('malformed')).toBe(count - valid);
      },
      2 * timeoutMs,
    );
  });
}
