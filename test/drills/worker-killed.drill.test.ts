import { testKilledApi, testKilledWorker } from '../orders/worker-killed';
import { KILL_POINTS } from '../support/crashing/kill-points';

testKilledWorker(KILL_POINTS);
testKilledApi(['acceptOrder:before', 'acceptOrder:after']);
