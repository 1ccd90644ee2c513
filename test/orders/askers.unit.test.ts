import { refusalsOf, type Story } from '../../src/console/orders/life';
import { askerText, withAskers, type Asker } from '../../src/domain/askers';

const STAFF = ['ann', 'bob'].map((name) => ({ keyId: name.toUpperCase(), accountId: name }));
const entry = (action: string, by: string, reason: string, link = {}) => ({
  ...{ action, by, reason, replaceId: null, attempt: null, requestId: null },
  ...link,
});
const ENTRIES = [
  entry('send order', 'api-key:ANN', 'by phone'),
  entry('replace order', 'api-key:ANN', 'a failed try', { replaceId: 'r1' }),
  entry('replace order', 'api-key:ANN', 'smaller', { replaceId: 'r1' }),
  entry('replace order', 'api-key:BOB', 'higher', { replaceId: 'r2' }),
  entry('replace order', 'api-key:BOB', 'never stored', { replaceId: 'r3' }),
  entry('cancel order', 'api-key:BOB', 'first', { attempt: 1 }),
  entry('cancel order', 'api-key:BOB', 'impatient', { attempt: 1 }),
  entry('cancel order', 'carl', 'typed', { attempt: 2 }),
  entry('cancel all orders', 'api-key:BOB', 'outage', { requestId: 'q' }),
  entry('cancel order group', 'api-key:ANN', 'all of it'),
];
const EXPIRED = { expireAt: '2026-03-14T10:00:00Z' };

test.each([
  ['ACCEPTED', { keyId: 'ANN' }, {}, 'by ann: by phone'],
  ['ACCEPTED', { keyId: 'CLIENT' }, {}, 'by acme'],
  ['REPLACE_REQUESTED', { keyId: 'ANN', replaceId: 'r1' }, {}, 'by ann: smaller'],
  ['REPLACE_REFUSED', { keyId: 'BOB', replaceId: 'r2' }, {}, 'by bob: higher'],
  ['REPLACE_REQUESTED', { keyId: 'CLIENT', replaceId: 'r3' }, {}, 'by acme'],
  ['REPLACE_REQUESTED', { replaceId: 'r1' }, { groupId: 'g' }, 'by its group'],
  ['CANCEL_REQUESTED', { keyId: 'BOB', attempt: 1 }, {}, 'by bob: first'],
  ['CANCEL_REQUESTED', { keyId: 'BOB', attempt: 3 }, {}, 'by bob'],
  [
    'CANCEL_REQUESTED',
    { keyId: 'BOB', attempt: 3, requestId: 'q' },
    {},
    'by bob (cancel all orders): outage',
  ],
  [
    'CANCEL_REQUESTED',
    { keyId: 'ANN', attempt: 1, requestId: 'q' },
    {},
    'by ann (cancel order group): all of it',
  ],
  ['CANCEL_REQUESTED', { keyId: 'cli', attempt: 2 }, {}, 'by carl: typed'],
  ['CANCEL_REQUESTED', { keyId: 'cli', attempt: 1 }, {}, 'by the command line'],
  ['CANCEL_REQUESTED', { keyId: 'close-out', attempt: 1 }, {}, 'by Tekil, to close out the account'],
  ['CANCEL_REQUESTED', { keyId: 'temporal', workflowId: 'w' }, {}, 'by the workflow w'],
  ['CANCEL_REQUESTED', { attempt: 1 }, EXPIRED, 'by Tekil, because the order has expired'],
  ['CANCEL_REQUESTED', { keyId: 'CLIENT', attempt: 1 }, EXPIRED, 'by acme'],
  ['CANCEL_REQUESTED', { keyId: 'BOB', attempt: 2, repeats: 1 }, {}, undefined],
  ['CANCEL_REQUESTED', { attempt: 1 }, {}, undefined],
  ['FILL', { keyId: 'ANN' }, {}, undefined],
])('%s with %j of an order with %j is asked %s', (type, detail, terms, expected) => {
  const requests = { order: { accountId: 'acme', ...terms }, entries: ENTRIES, staff: STAFF };
  const [event] = withAskers([{ type, detail, recordedAt: '2026-03-14T10:00:01Z' }], requests);
  const { askedBy } = event!.detail as { askedBy?: Asker };
  expect(askedBy && askerText(askedBy)).toBe(expected);
});

test.each([
  ['CANCEL_REQUESTED CANCEL_REJECTED FILL', ['The venue has refused the cancel']],
  ['REPLACE_REFUSED CANCEL_REQUESTED', ['The change was refused']],
  ['REPLACE_REQUESTED REPLACE_REJECTED', ['The venue has refused the change']],
  ['REPLACE_REJECTED REPLACE_REQUESTED CANCEL_REJECTED CANCELLED', []],
])('after %s, the top of the order’s page says %j', (types, expected) => {
  const events = types
    .split(' ')
    .map((type, sequence) => ({ sequence, type, detail: {}, recordedAt: '2026-03-14T10:00:01Z' }));
  expect(refusalsOf({ events } as Story).map(({ title }) => title)).toEqual(expected);
});
