import { setSchedule } from '../../src/db/money/commission-schedules';
import { listFills } from '../../src/db/positions/fill-list';
import { Desk } from '../order-groups/desk';
import { BRACKET } from '../order-groups/played-venues';

test.each([
  ['a schedule', '0.01', ['g:entry:1 -0.6', 'g:entry:1 -0.4', 'g:sl:1 -1']],
  ['none', '0', ['g:entry:1 free', 'g:entry:1 free', 'g:sl:1 free']],
])(
  'the later and the replaced orders of a group that was accepted with %s stay so',
  async (_, first, expected) => {
    const desk = await Desk.open();
    const { pool, accountId } = desk.tekil;
    const set = (perUnit: string) => setSchedule(pool, { accountId, perUnit, reason: 'price list' }, 'ann');
    await set(first);
    await desk.submit(BRACKET);
    await set('0.5');
    for (const quantity of [60, 40]) {
      await desk.fill('g:entry:1', quantity);
      await desk.rest();
    }
    await desk.fill('g:sl:1');
    await desk.rest();
    await desk.trade('later', 10);
    const fills = (await listFills(pool, { accountId, limit: 9 })).toReversed();
    expect(
      fills.map(({ clientOrderId, commission }) => `${clientOrderId} ${commission?.amount ?? 'free'}`),
    ).toEqual([...expected, 'later -5']);
  },
);
