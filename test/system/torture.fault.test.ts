import { testTorture } from '../torture/torture-test';

// Both runs are in one file, so that they don't share a small machine.
testTorture({
  protocol: 'rest',
  seed: 22,
  ordersPerSecond: 3,
  sharesServers: true,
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

// With this seed, the FIX venue forgets ended orders, skips fills, and restarts its sequence numbers with each logon.
testTorture({
  protocol: 'both',
  seed: 23,
  ordersPerSecond: 3,
  sharesServers: true,
  faults: { kinds: ['fail b', 'fail main', 'stop the adapter', 'freeze the adapter'] },
});
