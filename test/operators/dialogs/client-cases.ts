import { anInstrument, PROFIT } from '../../money/funded-account';
import { importInstruments } from '../../../src/db/trading/instruments';
import { TESTER } from '../../support/author';
import { aDeposit, type Cases, type Scene } from './scene';

const aPayment = ({ accountId }: Scene) => ({
  fields: { Amount: '111', Currency: 'USD', Reference: `wire-${accountId}` },
});
const TOO_MUCH = [{ Amount: '5000' }, /is available/] as const;

async function aPlan({ accountId, colleague }: Scene) {
  const plan = `plan-${accountId}`;
  await colleague('POST plans', { plan, margin: 'USD', closeOut: true });
  return { plan, path: '/plans', within: plan };
}

const symbolOf = ({ accountId }: Scene): string => `N${accountId.slice(-8).toUpperCase()}`;

async function aSymbol(scene: Scene): Promise<string> {
  await importInstruments(scene.pool, [anInstrument(symbolOf(scene), PROFIT)], TESTER);
  return symbolOf(scene);
}

export const CLIENT_CASES: Cases = {
  'pages/new-client.tsx': [
    {
      name: 'New client',
      given: ({ accountId }) => ({
        path: '/accounts',
        fields: {
          ...{ 'Account id': `new-${accountId}`, Plan: 'unchecked' },
          ...{ 'First deposit': '100', Currency: 'USD', Reference: `wire-${accountId}` },
        },
        entries: 4,
        firstEntries: 2,
      }),
      wrong: [{ Reference: 'wire 1' }, /without spaces/],
      meanwhile: 'refused',
    },
  ],
  'pages/move-money.tsx': [
    {
      name: 'Withdraw',
      of: 'money',
      given: (scene) => aDeposit(scene).then(() => aPayment(scene)),
      wrong: TOO_MUCH,
      meanwhile: 'refused',
    },
    {
      name: 'Charge',
      isVariant: true,
      given: aPayment,
      meanwhile: 'refused',
    },
  ],
  'pages/rename.tsx': [
    { name: 'Rename', given: () => ({ fields: { Name: 'Birch' } }), meanwhile: 'refused' },
  ],
  'pages/account-state.tsx': [
    { name: 'Close account', given: () => ({}), meanwhile: 'nothing' },
    {
      name: 'Reopen account',
      given: ({ accountId, colleague }) => colleague(`POST accounts/${accountId}/close`, {}).then(() => ({})),
      meanwhile: 'nothing',
    },
  ],
  'pages/api-keys.tsx': [
    { name: 'Revoke', given: () => ({}), meanwhile: 'nothing' },
    // A key whose secret was lost is revoked, and another is created.
    { name: 'New key', given: () => ({}), countsAgain: true, meanwhile: 'both' },
  ],
  'pages/instruments.tsx': [
    {
      name: 'Change',
      of: 'an instrument',
      given: async (scene) => ({
        path: '/instruments',
        within: await aSymbol(scene),
        fields: { 'Max quantity': '987654321' },
      }),
      asks: true,
      meanwhile: 'refused',
    },
  ],
  'pages/swaps.tsx': [
    {
      name: 'New rate',
      given: async (scene) => ({
        path: '/swaps',
        fields: { Symbol: await aSymbol(scene), Long: '-7', Short: '1', Days: '360' },
      }),
      meanwhile: 'refused',
    },
  ],
  'pages/night.tsx': [
    {
      name: 'Set price',
      async given(scene) {
        const symbol = await aSymbol(scene);
        const day = new Date(Date.now() - 3 * 86_400_000).toISOString().slice(0, 10);
        await scene.pool.query('insert into nights values ($1, $2) on conflict do nothing', [
          day,
          `${day}T22:00Z`,
        ]);
        await scene.colleague(`POST nights/${day}`, { prices: [{ symbol, price: '5000' }] });
        return { path: `/night?day=${day}`, within: symbol, fields: { Price: '5001' } };
      },
      meanwhile: 'refused',
    },
  ],
  'pages/set-commission.tsx': [
    {
      name: 'Set commission',
      given: async (scene) => ({ ...(await aPlan(scene)), fields: { 'Per unit': '0.01' } }),
      meanwhile: 'refused',
    },
  ],
  'pages/plan-limits.tsx': [
    {
      name: 'Set limits',
      given: async (scene) => ({ ...(await aPlan(scene)), fields: { 'Max position': '200' } }),
      meanwhile: 'refused',
    },
  ],
  'pages/plans.tsx': [
    {
      name: 'Change terms',
      given: async (scene) => ({ ...(await aPlan(scene)), fields: { Conversion: '0.5' } }),
      meanwhile: 'refused',
    },
    {
      name: 'Set margin',
      given: async (scene) => ({ ...(await aPlan(scene)), fields: { 'Rate floor': '5%' } }),
      wrong: [{ 'Rate floor': 'much' }, /rate/i],
      meanwhile: 'refused',
    },
    {
      name: 'Change plan',
      given: async (scene) => ({ fields: { Plan: (await aPlan(scene)).plan }, reloads: true }),
      meanwhile: 'refused',
    },
    {
      name: 'Choose the default',
      given: async (scene) => ({
        path: '/plans',
        fields: { Plan: (await aPlan(scene)).plan, Existing: 'unchecked' },
      }),
      meanwhile: 'refused',
    },
  ],
};
