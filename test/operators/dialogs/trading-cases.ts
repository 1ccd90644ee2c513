import { storeOperatorsCancel } from '../../../src/db/orders/mass-cancels';
import { anExecutionOf, applyTo } from '../../support/orders';
import { anOpenOrder, aPosition, type Cases, type Scene } from './scene';

const anOrderWith = (reasons: string) => async (scene: Scene) => {
  const stage = await anOpenOrder(scene);
  await scene.pool.query('update orders set reasons = $2 where account_id = $1', [scene.accountId, reasons]);
  return stage;
};

export const TRADING_CASES: Cases = {
  'orders/ticket.tsx': [
    {
      name: 'New order',
      given: () => ({ fields: { Symbol: 'EURUSD', Side: 'buy', Quantity: '10', Limit: '1.3' } }),
      asks: true,
      meanwhile: 'both',
    },
  ],
  'orders/trade.tsx': [
    {
      name: 'Change',
      of: 'an order',
      async given(scene) {
        const { order, path } = await anOpenOrder(scene);
        const confirm = () => applyTo(scene.pool, order, anExecutionOf(order, 'REPLACED'));
        return { path, fields: { Limit: '1.06' }, confirm };
      },
      wrong: [{ Limit: '1.0600001' }, /multiple|tick/],
      // A change to the terms that the order has by then undoes nothing.
      meanwhile: 'both',
    },
  ],
  'pages/order.tsx': [
    { name: 'Seen', given: anOrderWith('{text:odd}'), meanwhile: 'both' },
    { name: 'Request status', given: anOpenOrder, countsAgain: true, meanwhile: 'both' },
    { name: 'Cancel the order', given: anOpenOrder, meanwhile: 'both' },
    { name: 'End without the venue', given: anOrderWith('{fills_missing}'), meanwhile: 'nothing' },
  ],
  'pages/cancel-listed.tsx': [
    {
      name: 'Cancel open orders',
      async given(scene) {
        await anOpenOrder(scene);
        await anOpenOrder(scene);
        return { path: `/orders?accountId=${scene.accountId}`, entries: 2, firstEntries: 1 };
      },
      meanwhile: 'both',
    },
  ],
  'pages/group.tsx': [
    {
      name: 'Cancel the group',
      async given({ accountId, colleague }) {
        const terms = { accountId, groupId: 't', symbol: 'EURUSD', side: 'buy', quantity: '10' };
        await colleague('POST order-groups', { ...terms, twap: { slices: 2, intervalSeconds: 600 } });
        return { path: `/groups/${accountId}/t` };
      },
      meanwhile: 'both',
    },
  ],
  'positions/close-position.tsx': [
    { name: 'Close position', given: (scene) => aPosition(scene), meanwhile: 'refused' },
    {
      name: 'Reduce',
      isVariant: true,
      given: async (scene) => ({ ...(await aPosition(scene)), fields: { Quantity: '2' } }),
      meanwhile: 'refused',
    },
  ],
  'positions/protect-position.tsx': [
    {
      name: 'Protect',
      given: async (scene) => ({ ...(await aPosition(scene)), fields: { 'Stop loss': '1.02' } }),
      meanwhile: 'recorded',
    },
    {
      name: 'Protect',
      of: 'with exits',
      isVariant: true,
      async given(scene) {
        const { path } = await aPosition(scene);
        const terms = {
          accountId: scene.accountId,
          groupId: 'g',
          symbol: 'EURUSD',
          side: 'buy',
          quantity: '10',
        };
        await scene.colleague('POST order-groups', { ...terms, stopLoss: { stopPrice: '1.02' } });
        return { path, fields: { 'Stop loss': '1.03', 'Take profit': '1.15' } };
      },
      wrong: [{ 'Stop loss': '1.0300001' }, /multiple|tick/],
      meanwhile: 'refused',
    },
  ],
  'trading/cancel-progress.tsx': [
    {
      name: 'Withdraw cancel-all',
      async given(scene) {
        const { pool, accountId } = scene;
        await anOpenOrder(scene);
        await storeOperatorsCancel(pool, { accountId }, { keyId: 'cli', requestId: accountId });
        return { within: `orders of ${accountId}` };
      },
      meanwhile: 'nothing',
    },
  ],
  'trading/cancel-all.tsx': [
    {
      name: 'Cancel all orders',
      given: (scene) => anOpenOrder(scene).then(() => ({})),
      asks: true,
      countsAgain: true,
      meanwhile: 'both',
    },
  ],
  'pages/change-rule.tsx': [
    {
      name: 'Change trading state or limits',
      async given({ accountId, colleague }) {
        await colleague('PATCH trading-rules', { accountId, maxPosition: '100' });
        return { fields: { 'Max position': '200' } };
      },
      // Once the colleague has set it, the same limit loosens nothing.
      meanwhile: 'both',
    },
  ],
  'pages/venues.tsx': [
    {
      name: 'Set state of main',
      async given({ colleague }) {
        await colleague('PATCH venues/main', { state: 'HALTED' });
        return { path: '/controls' };
      },
      asks: true,
      meanwhile: 'both',
    },
  ],
  'trading/halt.tsx': [
    {
      name: 'Halt trading',
      given: ({ accountId }) => ({
        fields: { Whose: accountId, 'Also cancel': 'on' },
        entries: 2,
        firstEntries: 1,
      }),
      asks: true,
      countsAgain: true,
      meanwhile: 'both',
    },
    {
      name: 'Resume trading',
      async given({ colleague }) {
        await colleague('PATCH trading-rules', { state: 'HALTED' });
        return {};
      },
      meanwhile: 'both',
    },
  ],
};
