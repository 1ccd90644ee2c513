import { useState, type ReactElement } from 'react';
import { Link } from 'wouter';
import { MOVEMENT_TYPE } from '../../domain/movement';
import { Action, textIn } from '../actions/action';
import { orderPath } from '../frame/address';
import { api, useLive, useMayMoveMoney } from '../api/api';
import { useInstruments, usePeople } from '../api/books';
import { difference, isNegative, priceText, quantityText, type Instrument } from '../format/figures';
import { useAwaited } from '../frame/known';
import { Card, Data, Facts, Title, FundsHint } from '../frame/parts';
import type { Schemas } from '../api/schemas';
import { capitalised, deedText, orderOf, plainWords, setAsideText, sideName } from '../format/words';

type Content = Schemas['SetAsideExecutionContent'];
type Report = Readonly<Record<string, unknown>>;

export function DecisionPage({ executionRef }: { readonly executionRef: string }): ReactElement {
  const path = { params: { path: { executionRef } } };
  const execution = useLive(['set aside', 'one', executionRef], () =>
    api.GET('/v1/operator/executions/{executionRef}', path),
  );
  return (
    <>
      <Title>{`Execution ${executionRef}`}</Title>
      <Data of={execution}>
        {(content) => (
          <>
            <section className="card order" aria-label="Decision">
              <div>
                <h2>
                  {content.type === 'SET_ASIDE'
                    ? 'Quarantined by the venue adapter'
                    : setAsideText(content.reason)}
                </h2>
                <p>{capitalised(content.detail)}</p>
                <OrderOf content={content} />
              </div>
              {content.decision === null ? <Decide content={content} /> : null}
            </section>
            {content.decision === null ? null : <Decided decision={content.decision} />}
            <Versions content={content} />
          </>
        )}
      </Data>
    </>
  );
}

function OrderOf({ content }: { readonly content: Content }): ReactElement | null {
  const order = orderOf(content);
  if (order === undefined) return null;
  return (
    <p>
      <Link href={orderPath(order)}>Order {order.clientOrderId}</Link> of {order.accountId}
    </p>
  );
}

function Decided({ decision }: { readonly decision: NonNullable<Content['decision']> }): ReactElement {
  const nameOf = usePeople();
  return (
    <Card title="Decision">
      <p>{deedText(nameOf(decision.decidedBy), decision.decidedAt, decision.reason)}</p>
      <p className="quiet">
        {plainWords(decision.decision)}: {plainWords(decision.outcome).toLowerCase()}
      </p>
    </Card>
  );
}

function Decide({ content }: { readonly content: Content }): ReactElement {
  const path = { params: { path: { executionRef: content.id } } };
  const noun = content.type === MOVEMENT_TYPE ? 'movement' : 'execution';
  if (!useMayMoveMoney()) return <FundsHint task={`decide about this ${noun}`} />;
  return (
    <div className="actions">
      {content.reason === 'parked' ? (
        <Action
          name="Adopt"
          title="Adopt this execution"
          effect="Applies the execution to the order that it names, as soon as that exists, or to another one now."
          run={(reason, form) =>
            api.POST('/v1/operator/executions/{executionRef}/adopt', {
              ...path,
              body: { reason, ...otherOrder(form) },
            })
          }
        >
          <OtherOrder content={content} />
        </Action>
      ) : (
        <Action
          name="Replay"
          title={`Replay this ${noun}`}
          isOffered={content.type !== 'SET_ASIDE'}
          effect={`Applies the ${noun} now, because its cause was fixed.`}
          run={(reason) =>
            api.POST('/v1/operator/executions/{executionRef}/replay', { ...path, body: { reason } })
          }
        />
      )}
      <Action
        name="Discard"
        title={`Discard this ${noun}`}
        effect={`The ${noun} is never applied, and neither are copies of it.`}
        run={(reason) =>
          api.POST('/v1/operator/executions/{executionRef}/discard', { ...path, body: { reason } })
        }
      />
    </div>
  );
}

function otherOrder(form: FormData): Partial<Schemas['AdoptRequest']> {
  const order = { accountId: textIn(form, 'accountId'), clientOrderId: textIn(form, 'clientOrderId') };
  return order.accountId === '' && order.clientOrderId === '' ? {} : { order };
}

/** Names the order that gets the execution, and says what that does to it. */
function OtherOrder({ content }: { readonly content: Content }): ReactElement {
  const [key, setKey] = useState({ accountId: content.accountId ?? '', clientOrderId: '' });
  return (
    <>
      <label>
        Account of the other order
        <input
          name="accountId"
          autoComplete="off"
          value={key.accountId}
          onChange={({ target }) => {
            setKey({ ...key, accountId: target.value.trim() });
          }}
        />
      </label>
      <label>
        Its client order id
        <input
          name="clientOrderId"
          autoComplete="off"
          value={key.clientOrderId}
          onChange={({ target }) => {
            setKey({ ...key, clientOrderId: target.value.trim() });
          }}
        />
      </label>
      {key.accountId === '' || key.clientOrderId === '' ? null : <Effect orderKey={key} content={content} />}
    </>
  );
}

function Effect({
  orderKey,
  content,
}: {
  readonly orderKey: { readonly accountId: string; readonly clientOrderId: string };
  readonly content: Content;
}): ReactElement {
  const orders = useLive(['orders', orderKey], () =>
    api.GET('/v1/operator/orders', { params: { query: { ...orderKey, limit: 1 } } }),
  );
  const order = useAwaited(orders)?.orders[0];
  if (order === undefined) return <p className="question">This account has no such order.</p>;
  const { side, quantity, symbol, cumulativeQuantity } = order;
  const left = difference(quantity, cumulativeQuantity);
  const over = difference(textOfMember(parse(content.payload), 'quantity') || '0', left);
  const isOver = !isNegative(over) && over !== '0';
  return (
    <p className={isOver ? 'question' : 'quiet'}>
      {sideName(side)} {quantityText(quantity)} {symbol}, {quantityText(cumulativeQuantity)} filled.{' '}
      {isOver ? `This overfills the order by ${quantityText(over)}.` : ''}
    </p>
  );
}

/** Shows the execution beside the one that was processed first, in words, and marks what differs. */
function Versions({ content }: { readonly content: Content }): ReactElement {
  const { firstContent } = content;
  const received = parse(content.payload);
  const differing = Object.keys(firstContent ?? {}).filter(
    (name) => comparable(firstContent?.[name]) !== comparable(received[name]),
  );
  return (
    <>
      <Version
        title={firstContent === null ? 'What the venue reported' : 'Arrived later, quarantined'}
        report={received}
        marked={differing}
      />
      {firstContent === null ? null : (
        <Version title="Processed first" report={firstContent} marked={differing} />
      )}
    </>
  );
}

/** The same time may be written with more or fewer decimals. */
function comparable(value: unknown): string {
  const time = typeof value === 'string' && /^\d{4}-\d\d-\d\dT/.test(value) ? Date.parse(value) : NaN;
  return JSON.stringify(Number.isNaN(time) ? value : time);
}

function Version({
  title,
  report,
  marked,
}: {
  readonly title: string;
  readonly report: Report;
  readonly marked: readonly string[];
}): ReactElement {
  const instrument = useInstruments()(textOfMember(report, 'symbol'));
  return (
    <section className="card half" aria-label={title}>
      <h2>{title}</h2>
      <p className="figure small">{sentenceOf(report, instrument)}</p>
      <Facts of={report} marked={marked} />
    </section>
  );
}

function textOfMember(report: Report, name: string): string {
  const value = report[name];
  return typeof value === 'string' ? value : '';
}

function sentenceOf(report: Report, instrument: Instrument | undefined): string {
  const of = (name: string): string => textOfMember(report, name);
  if (of('movementId') !== '') return `${plainWords(of('kind'))} ${of('amount')} ${of('currency')}`;
  if (of('quantity') === '' || !/^-?\d+(\.\d+)?$/.test(of('quantity'))) return plainWords(of('type'));
  const price = /^-?\d+(\.\d+)?$/.test(of('price')) ? ` at ${priceText(of('price'), instrument)}` : '';
  return `${sideName(of('side'))} ${quantityText(of('quantity'))} ${of('symbol')}${price}`;
}

/** A malformed message may not be JSON. */
function parse(payload: string): Report {
  try {
    return (JSON.parse(payload) as Report | null) ?? { payload };
  } catch {
    return { payload };
  }
}
