import type * as Service from '../../../src/services/fill-bridge';
import { fromBuild } from './from-build';

const { runFillBridge } = fromBuild('src/services/fill-bridge.js') as typeof Service;

const KILLED_AFTER_MS = 4_000;

/** Runs a fill-bridge that is killed while it joins its group. */
setTimeout(() => process.kill(process.pid, 'SIGKILL'), KILLED_AFTER_MS);
void runFillBridge();
