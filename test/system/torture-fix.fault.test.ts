import { testTorture } from '../torture/torture-test';

// With this seed, the venue forgets ended orders and restarts its sequence numbers with each logon.
testTorture({
  protocol: 'fix',
  seed: 23,
  ordersPerSecond: 3,
  sharesServers: true,
  faults: { kinds: ['kill the adapter', 'stop the adapter', 'freeze the adapter'] },
});
