import type { ReactElement } from 'react';
import { Action, amountIn, filledIn, textIn } from '../actions/action';
import { api, usePages, useMayMoveMoney, useSession } from '../api/api';
import { usePeople, usePositions } from '../api/books';
import { Amount, Options, Text } from '../actions/fields';
import { add, quantityText } from '../format/figures';
import { useAwaited } from '../frame/known';
import { Card, Clock, Data } from '../frame/parts';
import type { Schemas } from '../api/schemas';
import { DataTable } from '../tables/table';
import { minuteText } from '../format/times';
import { deedText, plainWords } from '../format/words';

type Adjustment = Schemas['Adjustment'];
type Request = Schemas['AdjustmentRequest'];

const KINDS = ['OPENING_BALANCE', 'TRANSFER', 'FEE', 'SPLIT', 'RENAMING', 'OTHER'];

interface Position {
  readonly accountId: string;
  readonly symbol: string;
}

/** Changes of positions without a trade. One person proposes them, and another one books them. */
export function Adjustments({ position }: { readonly position?: Position }): ReactElement {
  const nameOf = usePeople();
  const filter = position ?? {};
  const { paging, ...adjustments } = usePages(
    ['adjustments', filter],
    (page) => api.GET('/v1/operator/adjustments', { params: { query: { ...filter, ...page } } }),
    (page) => page.adjustments,
  );
  return (
    <Card title="Adjustments" more={position === undefined ? null : <Propose position={position} />}>
      <Data of={adjustments}>
        {(rows) => (
          <DataTable
            name="Adjustments"
            noun="adjustment"
            sortKey="sort-changes"
            rows={rows}
            keyOf={({ id }) => id}
            empty="There are none, such as splits, transfers or fees in kind."
            {...paging}
            columns={[
              {
                name: 'Proposed',
                text: ({ proposedAt }) => proposedAt,
                cell: ({ proposedAt }) => <Clock at={proposedAt} />,
              },
              { name: 'Account', text: ({ accountId }) => accountId },
              { name: 'Symbol', text: ({ symbol }) => symbol },
              { name: 'Change', text: changeText },
              { name: 'By', text: ({ proposedBy, reason }) => `${nameOf(proposedBy)}: ${reason}` },
              {
                name: 'Decision',
                text: (adjustment) => decisionText(adjustment, nameOf),
                acts: ({ decision }) => decision === null,
                cell: (adjustment) =>
                  adjustment.decision === null ? (
                    <Decide adjustment={adjustment} />
                  ) : (
                    decisionText(adjustment, nameOf)
                  ),
              },
            ]}
          />
        )}
      </Data>
    </Card>
  );
}

function changeText({ kind, quantity, price, ratio, lotSize, newSymbol, source }: Adjustment): string {
  return [
    plainWords(kind),
    ratio ?? '',
    lotSize === undefined ? '' : `in whole lots of ${quantityText(lotSize)}`,
    newSymbol === undefined ? '' : `to ${newSymbol}`,
    quantity === undefined ? '' : quantityText(quantity),
    price === undefined ? '' : `at ${price}`,
    source === undefined ? '' : `(source ${source})`,
  ]
    .filter((part) => part !== '')
    .join(' ');
}

function decisionText({ decision }: Adjustment, nameOf: (by: string) => string): string {
  if (decision === null) return 'open';
  const text = deedText(nameOf(decision.by), decision.at, decision.reason);
  return `${decision.isBooked ? 'booked' : 'discarded'} by ${text}`;
}

function Decide({ adjustment }: { readonly adjustment: Adjustment }): ReactElement {
  const { id, proposedBy, accountId, symbol, reason: proposed, at } = adjustment;
  const when = at === undefined ? '' : `, with effect from ${minuteText(at)} UTC`;
  const nameOf = usePeople();
  const isOwn = proposedBy === `api-key:${useSession()?.keyId ?? ''}`;
  const mayMoveMoney = useMayMoveMoney();
  const params = { path: { adjustmentId: id } };
  return (
    <>
      {isOwn || !mayMoveMoney ? (
        `awaits ${isOwn ? 'four-eyes approval' : 'approval with --funds'} `
      ) : (
        <Action
          name="Book"
          title="Book this adjustment"
          effect={`Changes the position of ${accountId} in ${symbol} now, as ${nameOf(proposedBy)} has proposed (“${proposed}”): ${changeText(adjustment)}${when}.`}
          run={(reason, form) =>
            api.POST('/v1/operator/adjustments/{adjustmentId}/book', {
              params: { ...params, query: form.has('allowCloseOut') ? { allowCloseOut: 'true' } : {} },
              body: { reason },
            })
          }
        />
      )}{' '}
      <Action
        name="Discard"
        title="Discard this adjustment"
        effect={`The position of ${accountId} in ${symbol} stays as it is. ${nameOf(proposedBy)} has proposed (“${proposed}”): ${changeText(adjustment)}${when}.`}
        run={(reason) =>
          api.POST('/v1/operator/adjustments/{adjustmentId}/discard', { params, body: { reason } })
        }
      />
    </>
  );
}

/** Empty fields are left out. */
function termsIn(form: FormData): Partial<Request> {
  return {
    ...filledIn(form, ['quantity', 'price'], amountIn),
    ...filledIn(form, ['ratio', 'newSymbol', 'source']),
  };
}

/** What the change that the form describes does to the quantity. */
function effectText(held: string, { quantity = '' }: Partial<Request>): string {
  const change = /^-?\d+(\.\d+)?$/.test(quantity)
    ? `goes from ${quantityText(held)} to ${quantityText(add(held, quantity))}`
    : 'changes';
  return `You propose it. The position ${change} as soon as a second operator books it.`;
}

function Propose({ position }: { readonly position: Position }): ReactElement {
  const { accountId, symbol } = position;
  const positions = useAwaited(usePositions(accountId)) ?? [];
  const held = positions.find((each) => each.symbol === symbol)?.quantity;
  return (
    <Action
      name="Adjust"
      verb="Propose adjustment"
      hasPublicReason
      effect={(form) => effectText(held ?? '0', termsIn(form))}
      run={(reason, form, { id }) => {
        const kind = textIn(form, 'kind') as Request['kind'];
        const body = { ...position, ...termsIn(form), id, kind, reason };
        return api.POST('/v1/operator/adjustments', { body });
      }}
    >
      <div className="filters">
        <Options label="Why" name="kind" none="choose" options={KINDS} nameOf={plainWords} required />
        <Amount label="Quantity, + or −" name="quantity" />
        <Amount label="Price" name="price" hint="the average" />
        <Text label="Ratio of a split" name="ratio" hint="2:1" />
        <Text label="New symbol" name="newSymbol" />
        <Text label="Source" name="source" hint="of statements" />
      </div>
    </Action>
  );
}
