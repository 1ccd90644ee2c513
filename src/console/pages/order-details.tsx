import type { ReactElement, ReactNode } from 'react';
import { REASONS } from '../../domain/attention';
import { api, messageOf, useLive, type Reading } from '../api/api';
import { useInstruments } from '../api/books';
import { venueOf } from '../tables/columns';
import { isZero, roundedPrice } from '../format/figures';
import { commissionText, Fees } from '../orders/fill-columns';
import { useAwaited } from '../frame/known';
import { Age, Card } from '../frame/parts';
import type { Schemas } from '../api/schemas';
import { isLive } from '../format/words';
import { RunLink } from './order-records';

type Life = Schemas['OrderLife'];
type Run = Schemas['WorkflowRun'];

interface DetailsProps {
  readonly life: Life;
  readonly runs: Reading<Schemas['WorkflowRunList']>;
}

export function OrderDetails(props: DetailsProps): ReactElement {
  return (
    <Card title="Details">
      <DetailList {...props} />
    </Card>
  );
}

function DetailList({ life, runs }: DetailsProps): ReactElement {
  const { order, quote, events } = life;
  const instrument = useInstruments()(order.symbol);
  const charges = useCharges(order);
  const price = (value: unknown): string =>
    value == null ? 'none' : roundedPrice(value as string | number, instrument);
  const facts: Readonly<Record<string, ReactNode>> = {
    Account: order.accountId,
    'Average price': price(order.averagePrice),
    Fees: isZero(order.cumulativeQuantity) && charges.fees === undefined ? 'none' : <Fees {...charges} />,
    ...(charges.commission === undefined ? {} : { Commission: commissionText(charges) }),
    'Quote when decided': quote === null ? 'not asked' : `${price(quote['bid'])} / ${price(quote['ask'])}`,
    Venue: venueOf(order) || 'none',
    'Venue order id': order.venueOrderId ?? 'none',
    ...(isLive(order) ? { 'Last confirmed': confirmationOf(life) } : {}),
    'API key': order.closeOut === true ? 'none, sent by Tekil' : keyText(events[0]),
    Workflow: <Workflow life={life} runs={runs} />,
  };
  return (
    <dl>
      {Object.entries(facts).map(([name, value]) => (
        <div key={name}>
          <dt>{name}</dt>
          <dd>{value}</dd>
        </div>
      ))}
    </dl>
  );
}

function confirmationOf({ check }: Life): ReactNode {
  if (check === undefined) return 'checks are off';
  return check.confirmedAt === null ? (
    'not yet'
  ) : (
    <>
      <Age at={check.confirmedAt} /> ago
    </>
  );
}

/** The sums come from the API, because an order can have more fills than one page. */
function useCharges(order: Life['order']): Pick<Schemas['OrderWithFees'], 'fees' | 'commission'> {
  const query = { accountId: order.accountId, clientOrderId: order.clientOrderId };
  const found = useLive(['orders', 'one', query], () =>
    api.GET('/v1/operator/orders', { params: { query } }),
  );
  return useAwaited(found)?.orders[0] ?? {};
}

function keyText(first: Life['events'][number] | undefined): string {
  const keyId = first?.detail['keyId'];
  if (keyId === 'temporal') return 'none, sent by a workflow';
  return typeof keyId === 'string' ? `tk_${keyId.slice(0, 4)}…` : 'unknown';
}

/** The other details don't wait for Temporal. */
function Workflow({ life, runs: { data, error } }: DetailsProps): ReactElement {
  if (error !== null) return <span className="late">{messageOf(error)}</span>;
  const [run] = data?.runs ?? [];
  if (run === undefined) return <>{data === undefined ? 'Loading' : 'no longer in Temporal'}</>;
  return <RunLink run={run}>{runText(run, life.attention)}</RunLink>;
}

/** What a workflow does or, if it can't go on, why. */
function runText({ status, activities }: Run, attention: Life['attention']): string {
  if (attention.includes(REASONS.stopped)) return 'stopped; see “tekil order repair”';
  const failing = activities.find(({ lastFailure }) => lastFailure !== null);
  return failing?.lastFailure ?? status.toLowerCase();
}
