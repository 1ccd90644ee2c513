import { planGroup } from '../../src/domain/order-groups/plan';
import { sharePosition } from '../../src/domain/order-groups/shares';
import { BRACKET, GroupModel } from './model';

/** The situation of a bracket with both exits for what its entry has filled. */
function setup(filled = 100) {
  const model = new GroupModel(BRACKET);
  model.settle();
  model.fill(model.order('entry:1'), filled);
  model.settle();
  return model.situation;
}

test.each([
  ['60', [{ do: 'replace', clientOrderId: 'g:tp:1', terms: { quantity: '60' } }]],
  ['90', []],
])('a take profit of 80 shrinks, but never grows, for a close that leaves it %s', (profitRoom, steps) => {
  expect(planGroup({ ...setup(80), profitRoom }).steps).toEqual(steps);
});

test.each([
  ['30', ['g:sl:1', 'g:tp:1']],
  ['100', ['g:tp:1']],
])(
  'if a stop has announced fills of %s, and nothing is held, a bracket cancels %j',
  (missingQuantity, ids) => {
    const situation = setup();
    const children = situation.children.map((child) =>
      child.role === 'stopLoss' ? { ...child, missingQuantity } : child,
    );
    const { steps } = planGroup({ ...situation, children, held: '0' });
    expect(steps.filter((step) => step.do === 'cancel')).toEqual(
      ids.map((clientOrderId) => ({ do: 'cancel', clientOrderId })),
    );
  },
);

test.each([
  ['before', 9, ['50', '0']],
  ['at', 10, ['0', '50']],
  ['after', 11, ['0', '50']],
])(
  'a close of 100 leaves the right bracket its share if 50 are bought %s its acceptance',
  (_, bookedAtMs, kept) => {
    const shares = sharePosition({
      groupIds: ['g', 'h'],
      moves: [
        { change: '100', groupId: 'g', claim: '100', bookedAtMs: 1 },
        { change: '50', groupId: 'h', claim: '50', bookedAtMs },
        { change: '-100', closeAcceptedAtMs: 10 },
      ],
      held: '50',
    });
    expect([...shares.values()].map((share) => share.kept)).toEqual(kept);
  },
);
