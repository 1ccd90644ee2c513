import { testTorture } from '../torture/torture-test';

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
