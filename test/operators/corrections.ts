import type { AuditAction } from '../../src/contracts/audit-log';
import { listStatements } from '../../src/db/reconciliation/statements';
import { anAcceptedOrder, anExecutionOf, applyTo } from '../support/orders';
import type { Scene } from './action-cases';
import { CASES } from './all-cases';
import type { Fields } from './desk';

type Correction = (scene: Scene, way: string, fields: Fields) => Promise<unknown>;

async function run({ desk }: Scene, way: string, fields: Fields): Promise<void> {
  expect(await desk.run(way, { ...fields, reason: 'a correction' })).toMatchObject({ refusal: undefined });
}

/** Sends the request again, with another value. */
const replacing =
  (pattern: RegExp, value: string): Correction =>
  (scene, way, fields) =>
    run(scene, way, JSON.parse(JSON.stringify(fields).replace(pattern, value)) as Fields);

/** Brings back what was before the request, or before that of another case. */
const preparing =
  (action: AuditAction): Correction =>
  async (scene, way) => {
    const cases = CASES.filter((each) => each.action === action);
    return (cases.find((each) => each.way === way) ?? cases[0])!.given(scene);
  };

const proposing =
  (decision: string): Correction =>
  (scene, way, fields) =>
    run(scene, way.replace(/adopt|accept/, decision), fields);

const trading: Correction = ({ pool, order }) => applyTo(pool, order, anExecutionOf(order, 'FILL'));

const revoking: Correction = ({ pool, accountId }) =>
  pool.query('update api_keys set revoked_at = now() where account_id = $1', [accountId]);

const OTHERS: Partial<Record<AuditAction, Correction>> = {
  'create API key': revoking,
  'rotate API key': revoking,
  'cancel all orders': ({ pool, accountId }) => anAcceptedOrder(pool, { accountId }),
  'change names of symbols': (scene, _way, fields) =>
    run(scene, 'changeInstrumentNames', {
      names: [{ name: /E\d/.exec(JSON.stringify(fields))![0], symbol: 'GBPUSD' }],
    }),
  'end order': trading,
  'import statement': async (scene) =>
    run(scene, 'withdrawStatement', { statementId: (await listStatements(scene.pool, { limit: 1 }))[0]!.id }),
  'propose to adopt difference': proposing('accept'),
  'propose to accept difference': proposing('adopt'),
  'agree to adopt difference': trading,
  'agree to accept difference': trading,
  'import instruments': replacing(/[79]00/, '800'),
  'set auto-close': replacing(/2h/, '3h'),
  'name account': replacing(/Ltd/, 'plc'),
  'import swap rates': replacing(/-7\b/, '-6'),
  // The night of the case is too old for a request to correct it.
  'set closing prices': ({ pool }) => pool.query('update night_symbols set price = price + 1'),
  'finish recovery': preparing('dismiss lost action'),
};

/** What happens after a request, and what its retry must leave alone. */
export function correctionOf(action: AuditAction): Correction {
  return OTHERS[action] ?? preparing(action);
}
