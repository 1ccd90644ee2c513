import { SHORT_RUN, testTorture } from '../torture/torture-test';

// With this seed, the FIX venue forgets ended orders, skips fills, and restarts its sequence numbers with each logon.
testTorture({
  ...SHORT_RUN,
  protocol: 'both',
  seed: 23,
  faults: { kinds: ['fail b', 'fail main', 'stop the adapter', 'freeze the adapter'] },
});
