import type * as Service from '../../../src/services/order-api';
import { fromBuild } from './from-build';
import { killPointOfProcess, withKillPoint } from './kill-points';

const { runOrderApi } = fromBuild('src/services/order-api.js') as typeof Service;

/** Runs order-api with its worker and kills it in the middle of an activity. */
const point = killPointOfProcess();
void runOrderApi((deps) => withKillPoint(deps, point));
