import type * as Service from '../../../src/services/order-worker';
import { fromBuild } from './from-build';
import { killPointOfProcess, withKillPoint } from './kill-points';

const { runOrderWorker } = fromBuild('src/services/order-worker.js') as typeof Service;

/** Runs order-worker and kills it in the middle of an activity. */
const point = killPointOfProcess();
void runOrderWorker((deps) => withKillPoint(deps, point));
