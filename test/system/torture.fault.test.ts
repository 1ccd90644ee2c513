import { testTorture } from '../torture/torture-test';

const leastTraffic = { orders: 60, replacements: 1, groups: 8, filledExits: 1, thirdSlices: 1, closeOuts: 1 };

// Both runs are in one file, so that they don't share a small machine.
testTorture({
  protocol: 'rest',
  seed: 22,
  ordersPerSecond: 3,
  leastTraffic,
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
  leastTraffic,
  sharesServers: true,
  faults: { kinds: ['fail b', 'fail main', 'stop the adapter', 'freeze the adapter'] },
});
