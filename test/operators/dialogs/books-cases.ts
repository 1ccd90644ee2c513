import { randomUUID } from 'node:crypto';
import { proposeAdjustment } from '../../../src/db/positions/adjustments';
import { storeLostActions } from '../../../src/db/recovery/lost-actions';
import { recordRecovery, recordRecoveryEnd } from '../../../src/db/recovery/recovery-runs';
import { aDifference, aParked, aQuarantined, aTransfer } from '../action-cases';
import { anOpenOrder, aPosition, type Cases, type Scene } from './scene';

const aSetAside = (setAside: typeof aParked) => async (scene: Scene) => {
  const { order } = await anOpenOrder(scene);
  const { executionRef } = await setAside({ ...scene, order });
  return { path: `/decisions/${String(executionRef)}`, order };
};

async function aProposal(scene: Scene) {
  const stage = await aPosition(scene);
  await proposeAdjustment(scene.pool, aTransfer(scene), 'ann');
  return stage;
}

async function aBreak(scene: Scene) {
  await aPosition(scene);
  await aDifference(scene);
  return { path: `/reconciliation?source=${scene.accountId}` };
}

/** A recovery that has left a manual step, and these lost changes of a limit. */
const aRecovery = (count: number) => async (scene: Scene) => {
  const { pool, accountId, colleague } = scene;
  await colleague('POST recovery/seen', {});
  await recordRecoveryEnd(pool, await recordRecovery(pool), ['call the broker']);
  const action = 'change trading rule';
  for (let number = 1; number <= count; number += 1) {
    const input = { accountId, maxPosition: String(number), reason: 'lost' };
    const entry = {
      at: new Date().toISOString(),
      action,
      subject: accountId,
      reason: 'lost',
      by: 'ann',
      input,
    };
    await storeLostActions(pool, [
      { id: randomUUID(), entry, text: action, canBeApplied: true, state: 'waiting' },
    ]);
  }
  return { path: '/system', entries: Math.max(count, 1), firstEntries: 1 };
};

let lastDay = 10;

export const BOOKS_CASES: Cases = {
  // It comes first, while there are few accounts.
  'pages/days.tsx': [
    {
      name: 'Close for all accounts',
      async given(scene) {
        await aPosition(scene);
        const day = `2026-01-${(lastDay += 1)}`;
        const { accounts } = await scene.colleague<{ accounts: unknown[] }>(`GET days?day=${day}`);
        return { path: `/days?day=${day}`, entries: accounts.length, firstEntries: 1 };
      },
      asks: true,
      meanwhile: 'nothing',
    },
  ],
  'pages/day.tsx': [
    {
      name: 'Close the day',
      given: ({ accountId }) => ({ path: `/days/${accountId}/2026-03-13` }),
      meanwhile: 'nothing',
    },
  ],
  'pages/decision.tsx': [
    {
      name: 'Adopt',
      of: 'an execution',
      async given(scene) {
        const { path, order } = await aSetAside(aParked)(scene);
        return { path, fields: { 'Its client order id': order.request.clientOrderId } };
      },
      meanwhile: 'nothing',
    },
    { name: 'Replay', given: aSetAside(aQuarantined), meanwhile: 'nothing' },
    { name: 'Discard', of: 'an execution', given: aSetAside(aParked), meanwhile: 'nothing' },
  ],
  'pages/adjustments.tsx': [
    { name: 'Book', given: aProposal, meanwhile: 'nothing' },
    { name: 'Discard', of: 'an adjustment', given: aProposal, meanwhile: 'nothing' },
    {
      name: 'Adjust',
      given: async (scene) => ({ ...(await aPosition(scene)), fields: { Why: 'TRANSFER', Quantity: '6' } }),
      meanwhile: 'both',
    },
  ],
  'pages/statement-upload.tsx': [
    {
      name: 'Compare',
      given: async (scene) => ({ ...(await aBreak(scene)), fields: { Source: scene.accountId } }),
      meanwhile: 'both',
    },
  ],
  'pages/statements.tsx': [
    {
      name: 'Withdraw',
      of: 'a statement',
      given: async (scene) => ({ ...(await aBreak(scene)), within: scene.accountId }),
      meanwhile: 'nothing',
    },
  ],
  'pages/difference-decision.tsx': [
    { name: 'Accept', given: aBreak, meanwhile: 'refused' },
    {
      name: 'Adopt',
      of: 'a break',
      given: async (scene) => ({ ...(await aBreak(scene)), fields: { Why: 'TRANSFER' } }),
      meanwhile: 'refused',
    },
  ],
  'pages/difference-groups.tsx': [
    {
      name: 'Accept all 2',
      async given({ accountId, colleague }) {
        const content = `accountId,symbol,position\n${accountId},EURUSD,13\n${accountId},ACME,13`;
        const statement = { source: accountId, name: 'day.csv', content, to: '2026-03-15T00:00:00Z' };
        await colleague('POST statements', { ...statement, confirm: true, reason: undefined });
        return { path: `/reconciliation?source=${accountId}`, entries: 2 };
      },
      meanwhile: 'refused',
    },
  ],
  'pages/system.tsx': [
    { name: 'Apply again', given: aRecovery(1), meanwhile: 'nothing' },
    { name: 'Dismiss', given: aRecovery(1), meanwhile: 'nothing' },
    { name: 'Apply all again', given: aRecovery(2), meanwhile: 'nothing' },
    { name: 'All of it is done', given: aRecovery(0), meanwhile: 'both' },
  ],
};
