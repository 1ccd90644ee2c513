import type { GroupBody } from '../../src/contracts/order-groups';
import type { VenueCommand } from '../../src/contracts/venue-command';
import { waitFor } from '../support/wait-for';

/** What groups.e2e knows of a bracket that has only a stop loss at 95, and isn't submitted yet. */
interface PlayedGroup {
  readonly groupId: string;
  readonly client: {
    request: (method: 'POST', path: string, body: object) => Promise<{ status: number; body: string }>;
  };
  readonly submit: () => Promise<{ status: number; body: string }>;
  readonly fill: (name: string) => Promise<unknown>;
  readonly acknowledge: (name: string) => Promise<unknown>;
  readonly confirmReplacement: (name: string, attempt: number) => Promise<VenueCommand>;
  readonly until: (part: Partial<GroupBody>) => Promise<GroupBody>;
  readonly ledger: () => string[];
}

const CHANGES = [
  { changeId: 'a', stopLoss: { stopPrice: '96' } },
  { changeId: 'too-high', stopLoss: { stopPrice: '101' } },
  { changeId: 'b', stopLoss: { stopPrice: '97' }, takeProfit: { limitPrice: '110' } },
];

/** Opens the bracket and changes its exits. Returns the check for after a restore. */
export async function changeExitsTwice(group: PlayedGroup): Promise<() => Promise<void>> {
  const change = (body: object) =>
    waitFor('the decision about a change', async () => {
      const answer = await group.client.request('POST', `/v1/order-groups/${group.groupId}/exits`, body);
      return [200, 409].includes(answer.status) && (JSON.parse(answer.body) as { code?: string });
    });
  const accepted = await group.submit();
  await group.fill('entry:1');
  await group.acknowledge('sl:1');
  const answers = [await change(CHANGES[0]!), await change(CHANGES[1]!)];
  await group.confirmReplacement('sl:1', 1);
  answers.push(await change(CHANGES[2]!));
  await Promise.all([group.confirmReplacement('sl:1', 2), group.acknowledge('tp:1')]);
  const done = { changeId: 'b', status: 'DONE' } as const;
  const changed = {
    stopLoss: { stopPrice: '97' },
    currentPrices: { stopLoss: '97', takeProfit: '110' },
    exitChanges: { stopLoss: done, takeProfit: done },
  };
  await group.until(changed);
  expect(answers.map(({ code }) => code)).toEqual([undefined, 'INVALID_FOR_SYMBOL', undefined]);
  return async () => {
    for (const index of [2, 1, 0]) expect(await change(CHANGES[index]!)).toEqual(answers[index]);
    expect((await group.submit()).body).toBe(accepted.body);
    await group.until(changed);
    await change({ changeId: 'c', stopLoss: { stopPrice: '98' } });
    expect(await group.confirmReplacement('sl:1', 3)).toMatchObject({ stopPrice: '98', quantity: '100' });
    expect(group.ledger()).toEqual(['entry:1 100', 'sl:1 100', 'tp:1 100']);
  };
}
