// The manual's decoder, with the fault that a message asks for.
import { existsSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseExactJson } from 'tekil/fill-decoder';
import { decoder as example } from '../../docs/examples/json-fills.mjs';

const FAULTS = {
  throws: ({ until = '' }) => {
    if (!existsSync(until)) throw new Error('the registry is away');
  },
  waits: () => sleep(3_600_000),
  loops: () => {
    for (;;);
  },
  exits: () => process.exit(3),
  crashes: () => {
    void Promise.reject(new Error('nobody catches this'));
    return FAULTS.waits();
  },
  dawdles: () => sleep(Number(process.env.DAWDLE_MS ?? 0)),
};

export const decoder = {
  async decode(message) {
    const trade = parseExactJson(message.value);
    if (trade?.fault === 'echoes') return { skip: `${message.key} ${message.headers.desk}` };
    await FAULTS[trade?.fault]?.(trade);
    const decoded = await example.decode(message);
    return trade?.fee === undefined ? decoded : { ...decoded, movements: [{ ...trade.fee, revision: 1 }] };
  },
};
