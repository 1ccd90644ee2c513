import { MAIN } from '../releases/installations';
import { isOfOuterRelease, keysOf, STORED_RECORDS, UNSENT_EXITS_RECORD } from '../releases/stored';
import { openRecord, testStoredOrders, type Report } from '../releases/stored-orders';
import { waitFor } from '../support/wait-for';

testStoredOrders(
  STORED_RECORDS.filter((release) => !isOfOuterRelease(release)),
  'with',
);

test(`the positions of ${UNSENT_EXITS_RECORD} each get one stop, once the venue doesn't know the stored one`, async () => {
  const { temporal, system } = await openRecord(UNSENT_EXITS_RECORD);
  const { venue, apiUrl } = system;
  const headers = { authorization: `Bearer ${keysOf(UNSENT_EXITS_RECORD)['trader']}` };
  const report = (clientOrderId: string, what: Report) =>
    venue.report({
      ...{ accountId: 'acme', clientOrderId, symbol: 'EURUSD', side: 'sell', source: MAIN.source },
      ...{ executionId: `${clientOrderId}-today`, executedAt: new Date().toISOString(), ...what },
    });
  const placed = (groupId: string): Set<string> =>
    new Set(
      venue
        .newOrders()
        .filter(({ clientOrderId }) => clientOrderId.startsWith(`${groupId}:`))
        .map(({ clientOrderId, quantity }) => `${clientOrderId} ${quantity}`),
    );
  const protect = async (groupId: string): Promise<void> => {
    // Nothing shows that the release hasn't sent it, so only the venue can tell.
    const { attempt } = await venue.awaitCommand(`${groupId}:sl:1`, 'STATUS_REQUEST');
    expect(placed(groupId)).toEqual(new Set());
    await report(`${groupId}:sl:1`, { type: 'STATUS', orderStatus: 'REJECTED', attempt });
    for (const exit of [`${groupId}:sl:2`, `${groupId}:tp:1`]) {
      await venue.awaitCommand(exit, 'NEW_ORDER');
      await report(exit, { type: 'NEW' });
    }
    const group = await waitFor(`the exits of ${groupId} to rest`, async () => {
      const response = await fetch(`${apiUrl}/v1/order-groups/${groupId}`, { headers });
      const found = (await response.json()) as { orders: { status: string }[]; protectedQuantity: string };
      const resting = found.orders.filter(({ status }) => status === 'NEW');
      return resting.length === 2 && found.protectedQuantity === '10' && found;
    });
    expect(group).toMatchObject({ status: 'OPEN', attention: null });
    expect(placed(groupId)).toEqual(new Set([`${groupId}:sl:2 10`, `${groupId}:tp:1 10`]));
  };
  try {
    await Promise.all(['unpublished', 'unstarted'].map(protect));
  } finally {
    await system.stop();
    await temporal.stop();
  }
});
