import { createRequire } from 'node:module';
import { join } from 'node:path';
import type * as Transfers from '../../src/db/money/transfers';
import type * as Keys from '../../src/db/operators/api-keys';
import type * as Protection from '../../src/db/order-groups/protection';
import type * as Instruments from '../../src/db/trading/instruments';
import type * as Rules from '../../src/db/trading/trading-rules';
import type { Rig } from './rig';

type Functions = typeof Transfers & typeof Keys & typeof Protection & typeof Instruments & typeof Rules;

/** Returns database functions of the rig's build. Those of another build may not fit its schema. */
export function functionsOf({ root }: Rig): Functions {
  const fromBuild = createRequire(join(root, 'dist', 'src', 'db', 'pool.js'));
  return {
    ...(fromBuild('./money/transfers') as typeof Transfers),
    ...(fromBuild('./operators/api-keys') as typeof Keys),
    ...(fromBuild('./order-groups/protection') as typeof Protection),
    ...(fromBuild('./trading/instruments') as typeof Instruments),
    ...(fromBuild('./trading/trading-rules') as typeof Rules),
  };
}
