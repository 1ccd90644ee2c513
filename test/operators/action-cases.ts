import type { AuditAction } from '../../src/contracts/audit-log';
import type { AcceptOrderCommand } from '../../src/contracts/order-messages';
import { insertQuarantined } from '../../src/db/executions/quarantine';
import { listSetAside } from '../../src/db/executions/set-aside-events';
import { createApiKey, limitAccount } from '../../src/db/operators/api-keys';
import type { Pool } from '../../src/db/pool';
import { proposeAdjustment } from '../../src/db/positions/adjustments';
import { decideDifference, listDifferences } from '../../src/db/reconciliation/differences';
import { importStatementFile } from '../../src/db/reconciliation/import-statement-file';
import { changeInstrumentNames } from '../../src/db/trading/instrument-names';
import { changeTradingRule } from '../../src/db/trading/trading-rules';
import { executionContentHash } from '../../src/domain/content-hash';
import { TESTER } from '../support/author';
import { anOrder } from '../support/http-api';
import { anExecutionOf, applyTo, keyOf } from '../support/orders';
import type { Desk, Fields } from './desk';

/** A new account with an open order for 10 EURUSD, of which 1 is filled. */
export interface Scene {
  readonly desk: Desk;
  readonly pool: Pool;
  readonly accountId: string;
  readonly order: AcceptOrderCommand;
}

type OrderScene = Omit<Scene, 'desk'>;

export interface ActionCase {
  readonly action: AuditAction;
  /** Operations and commands. */
  readonly ways: readonly string[];
  /** Prepares the action, and returns its request. */
  readonly given: (scene: Scene) => Fields | Promise<Fields>;
  /** A change of the request, and a part of the refusal that it gets. */
  readonly refused: readonly [Fields, string];
  /** Parts of the old and new values in the entry, as JSON without quotes. */
  readonly values: readonly [before: string, after: string];
  /** True if the same request is an action again, and not a retry. */
  readonly countsAgain?: true;
}

const MISSPELT = [{ accountId: 'Cobalt' }, 'does not exist; did you mean cobalt?'] as const;
const UNKNOWN = [{ accountId: 'cobaltt' }, MISSPELT[1]] as const;
const NO_ORDER = [{ clientOrderId: 'none' }, 'no order'] as const;
const NO_REASON = [{ reason: ' ' }, '1 to 1000 characters'] as const;
const NO_KEY = [{ keyId: '0123456789abcdef' }, '0123456789abcdef'] as const;
const NO_ADJUSTMENT = [{ adjustmentId: 'none' }, 'there is no adjustment'] as const;
const NO_EXECUTION = [{ executionRef: 'q9999' }, 'there is no execution'] as const;

const aKey = async ({ pool, accountId }: Scene) => ({ keyId: (await createApiKey(pool, accountId)).keyId });
const theOrder = ({ order }: OrderScene) => ({ ...keyOf(order) });

const theOrderWith = (change: string) => async (scene: Scene) => {
  await scene.pool.query(`update orders set ${change} where account_id = $1`, [scene.accountId]);
  return theOrder(scene);
};

export const aTransfer = ({ accountId }: Pick<Scene, 'accountId'>) =>
  ({
    id: accountId,
    accountId,
    symbol: 'EURUSD',
    kind: 'TRANSFER',
    quantity: '6',
    price: '1',
    reason: 'moved',
  }) as const;

const aTwap = ({ accountId }: Scene) => ({
  ...{ accountId, groupId: 't', symbol: 'EURUSD', side: 'buy', quantity: '10' },
  twap: { slices: 2, intervalSeconds: 60 },
});

const aProposal = async (scene: Scene) => ({
  adjustmentId: (await proposeAdjustment(scene.pool, aTransfer(scene), 'ann')).id,
});

const aStatement = ({ accountId }: Pick<Scene, 'accountId'>) => ({
  source: accountId,
  name: 'day.csv',
  content: `accountId,symbol,position\n${accountId},EURUSD,13`,
  to: '2026-03-15T00:00:00Z',
});

function anImport(scene: Pick<Scene, 'pool' | 'accountId'>) {
  const { content, ...statement } = aStatement(scene);
  return importStatementFile(scene.pool, {
    ...statement,
    file: () => [Buffer.from(content)],
    importedBy: 'ann',
  });
}

export async function aDifference(scene: Pick<Scene, 'pool' | 'accountId'>): Promise<string> {
  const { source } = await anImport(scene);
  return (await listDifferences(scene.pool, { source, closed: false, limit: 1 }))[0]!.id;
}

async function theSetAside({ pool, accountId }: OrderScene): Promise<Fields> {
  return { executionRef: (await listSetAside(pool, { accountId, decided: false, limit: 1 }))[0]!.id };
}

export async function aQuarantined(scene: OrderScene): Promise<Fields> {
  const fill = anExecutionOf(scene.order, 'FILL');
  const message = { payload: JSON.stringify(fill), contentHash: executionContentHash(fill) };
  const origin = { topic: 'executions', partition: 0, offset: '0' };
  await insertQuarantined(scene.pool, [
    { reason: 'malformed', detail: 'wrong key', fields: theOrder(scene), origin, ...message },
  ]);
  return theSetAside(scene);
}

export async function aParked(scene: OrderScene): Promise<Fields> {
  const { pool, order, accountId } = scene;
  const other = { ...order, request: { ...order.request, clientOrderId: 'other' } };
  await applyTo(pool, other, anExecutionOf(other, 'FILL', { accountId }));
  return theSetAside(scene);
}

function differenceCases(step: 'propose' | 'agree', decision: 'adopt' | 'accept'): ActionCase[] {
  const prepare = async (scene: Scene): Promise<string> => {
    const id = await aDifference(scene);
    if (step === 'agree') await decideDifference(scene.pool, { id, decision, ...TESTER });
    return id;
  };
  const action = `${step} to ${decision} difference` as const;
  const values = ['quantity:', `${step === 'agree' ? 'decision' : 'proposal'}:${decision}`] as const;
  return [
    {
      action,
      ways: [`${decision}Difference`, `reconcile ${decision}`],
      given: async (scene) => ({ differenceId: await prepare(scene) }),
      refused: [{ differenceId: '9999' }, 'there is no difference'],
      values,
    },
    {
      action,
      ways: [`${decision}Differences`],
      given: async (scene) => ({ ids: [await prepare(scene)] }),
      refused: [{ ids: ['9999'] }, 'there is no difference'],
      values,
    },
  ];
}

export const ACTION_CASES: readonly ActionCase[] = [
  {
    action: 'create API key',
    ways: ['createApiKey', 'api-key create'],
    given: ({ accountId }) => ({ accountId, scope: 'observer' }),
    refused: [{ accountId: 'a b' }, '1 to 64'],
    values: ['null', 'scope:observer'],
    countsAgain: true,
  },
  {
    action: 'rotate API key',
    ways: ['api-key rotate'],
    given: aKey,
    refused: NO_KEY,
    values: ['expiresAt:null', 'expiresAt:2'],
    countsAgain: true,
  },
  {
    action: 'revoke API key',
    ways: ['revokeApiKey', 'api-key revoke'],
    given: aKey,
    refused: NO_KEY,
    values: ['revokedAt:null', 'revokedAt:2'],
  },
  {
    action: 'limit requests',
    ways: ['api-key limit'],
    given: async ({ pool, accountId }) => {
      await limitAccount(pool, accountId, 5, TESTER);
      return { accountId, requestsPerSecond: 7 };
    },
    refused: NO_REASON,
    values: ['requestsPerSecond:5', 'requestsPerSecond:7'],
    countsAgain: true,
  },
  {
    action: 'change trading rule',
    ways: ['changeTradingRule', 'trading set'],
    given: async ({ pool, accountId }) => {
      await changeTradingRule(pool, { accountId, maxPosition: '100', reason: 'new' }, 'ann');
      return { accountId, state: 'HALTED', maxPosition: '250' };
    },
    refused: MISSPELT,
    values: ['maxPosition:100', 'maxPosition:250'],
    countsAgain: true,
  },
  {
    action: 'change venue',
    ways: ['changeVenue', 'venues set'],
    given: async ({ pool }) => {
      await pool.query('update venues set takes_stop_orders = false');
      return { venue: 'main', state: 'ACTIVE', stopOrders: true };
    },
    refused: [{ venue: 'b' }, 'there is no venue b'],
    values: ['stopOrders:false', 'stopOrders:true'],
    countsAgain: true,
  },
  {
    action: 'cancel all orders',
    ways: ['cancelAll', 'trading cancel-all'],
    given: ({ accountId }) => ({ accountId, keepReducing: true }),
    refused: MISSPELT,
    values: ['null', 'keepReducing:true'],
    countsAgain: true,
  },
  {
    action: 'change names of symbols',
    ways: ['changeInstrumentNames'],
    given: () => ({ names: [{ name: 'E1', symbol: 'EURUSD' }] }),
    refused: [{ names: [{ name: 'E1' }] }, 'symbol'],
    values: ['{}', 'name:E1'],
    countsAgain: true,
  },
  {
    action: 'change names of symbols',
    ways: ['instruments names import'],
    given: () => ({ content: 'name,symbol\nE2,EURUSD' }),
    refused: [{ content: 'name\nE2' }, 'symbol'],
    values: ['{}', 'name:E2'],
    countsAgain: true,
  },
  {
    action: 'change names of symbols',
    ways: ['instruments names remove'],
    given: async ({ pool }) => {
      await changeInstrumentNames(pool, { names: [{ name: 'E3', symbol: 'EURUSD' }] }, TESTER);
      return { names: 'E3' };
    },
    refused: [{ names: 'E4' }, 'has no name E4'],
    values: ['name:E3', '{}'],
  },
  {
    action: 'import holidays',
    ways: ['holidays import'],
    given: async ({ desk }) => {
      await desk.run('holidays import', { content: 'calendar,date\nNYSE,2026-12-24' });
      return { content: 'calendar,date\nNYSE,2026-12-25' };
    },
    refused: [{ content: 'calendar,date\nNYSE,soon' }, 'must be a date'],
    values: ['2026-12-24', '2026-12-25'],
    countsAgain: true,
  },
  {
    action: 'send order',
    ways: ['submitOrderAsOperator'],
    given: ({ accountId }) => anOrder({ accountId, timeInForce: 'gtc' }),
    refused: UNKNOWN,
    values: ['null', 'quantity:10'],
  },
  {
    action: 'cancel order',
    ways: ['cancelOrderAsOperator', 'order cancel'],
    given: theOrder,
    refused: NO_ORDER,
    values: ['null', 'null'],
  },
  {
    action: 'send order group',
    ways: ['submitOrderGroupAsOperator'],
    given: aTwap,
    refused: UNKNOWN,
    values: ['null', 'slices:2'],
  },
  {
    action: 'cancel order group',
    ways: ['cancelOrderGroupAsOperator', 'group cancel'],
    given: async (scene) => {
      await scene.desk.run('submitOrderGroupAsOperator', { ...aTwap(scene), reason: 'a test' });
      return { accountId: scene.accountId, groupId: 't' };
    },
    refused: [{ groupId: 'none' }, 'no order group'],
    values: ['null', 'null'],
  },
  {
    action: 'replace order',
    ways: ['replaceOrderAsOperator'],
    given: (scene) => ({ ...theOrder(scene), replaceId: 'r-1', quantity: '8' }),
    refused: NO_ORDER,
    values: ['quantity:10', 'quantity:8'],
  },
  {
    action: 'ask venue',
    ways: ['askVenue'],
    given: theOrder,
    refused: NO_ORDER,
    values: ['null', 'null'],
    countsAgain: true,
  },
  {
    action: 'end order',
    ways: ['endOrder'],
    given: theOrderWith(`reasons = '{fills_missing}'`),
    refused: NO_ORDER,
    values: ['PARTIALLY_FILLED', 'CANCELLED'],
  },
  {
    action: 'mark order as seen',
    ways: ['markOrderSeen'],
    given: theOrderWith(`reasons = '{text:odd}'`),
    refused: NO_ORDER,
    values: ['[odd]', '[]'],
    countsAgain: true,
  },
  {
    action: 'repair order',
    ways: ['order verify'],
    given: async (scene) => {
      await theOrderWith(`status = 'CANCELLED'`)(scene);
      return { accountId: scene.accountId, mend: true };
    },
    refused: MISSPELT,
    values: ['CANCELLED', 'PARTIALLY_FILLED'],
  },
  {
    action: 'replay execution',
    ways: ['replayExecution', 'executions replay'],
    given: aQuarantined,
    refused: NO_EXECUTION,
    values: ['malformed', 'applied'],
  },
  {
    action: 'discard execution',
    ways: ['discardExecution', 'executions discard'],
    given: aParked,
    refused: NO_EXECUTION,
    values: ['parked', 'discarded'],
  },
  {
    action: 'adopt execution',
    ways: ['adoptExecution'],
    given: async (scene) => ({ ...(await aParked(scene)), order: theOrder(scene) }),
    refused: [{ order: { accountId: 'Cobalt', clientOrderId: 'a' } }, 'did you mean cobalt?'],
    values: ['parked', 'applied'],
  },
  {
    action: 'adopt execution',
    ways: ['executions adopt'],
    given: async (scene) => {
      const { accountId, clientOrderId: order } = theOrder(scene);
      return { ...(await aParked(scene)), accountId, order };
    },
    refused: [{ accountId: 'Cobalt' }, 'did you mean cobalt?'],
    values: ['parked', 'applied'],
  },
  {
    action: 'propose adjustment',
    ways: ['proposeAdjustment', 'positions adjust'],
    given: aTransfer,
    refused: UNKNOWN,
    values: ['null', 'quantity:6'],
  },
  {
    action: 'book adjustment',
    ways: ['bookAdjustment', 'positions book'],
    given: aProposal,
    refused: NO_ADJUSTMENT,
    values: ['quantity:1,', 'quantity:7,'],
  },
  {
    action: 'discard adjustment',
    ways: ['discardAdjustment', 'positions discard'],
    given: aProposal,
    refused: NO_ADJUSTMENT,
    values: ['proposed', 'discarded'],
  },
  {
    action: 'import statement',
    ways: ['importStatement', 'reconcile import'],
    given: aStatement,
    refused: [aStatement({ accountId: 'Cobalt' }), 'Only cobalt is known'],
    values: ['null', 'positions:1'],
    countsAgain: true,
  },
  {
    action: 'withdraw statement',
    ways: ['withdrawStatement', 'reconcile withdraw'],
    given: async (scene) => ({ statementId: (await anImport(scene)).id }),
    refused: [{ statementId: 'x' }, 'there is no statement'],
    values: ['positions:1', 'null'],
  },
  ...differenceCases('propose', 'adopt'),
  ...differenceCases('propose', 'accept'),
  ...differenceCases('agree', 'adopt'),
  ...differenceCases('agree', 'accept'),
  {
    action: 'close day',
    ways: ['closeDay', 'statement close-day'],
    given: ({ accountId }) => ({ accountId, day: '2026-03-14' }),
    refused: MISSPELT,
    values: ['lastClosedDay:null', 'lastClosedDay:2026-03-14'],
  },
];
