// runs: alone
import { SHORT_RUN, testTorture } from '../torture/torture-test';

testTorture({
  ...SHORT_RUN,
  protocol: 'rest',
  usesTransactions: true,
  seed: 22,
  faults: {
    kinds: [
      'kill the adapter',
      'stop workflows',
      'kill order-worker',
      'stop the adapter',
      'freeze the adapter',
      'kill fill-bridge',
    ],
  },
});
