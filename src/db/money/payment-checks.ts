import type { TransferRequest } from '../../contracts/transfers';
import { assert } from '../../domain/assert';
import type { Decimal } from '../../domain/decimal';
import { BOOKED_ELSEWHERE, isPayable, referenceOf, smallestUnitOf } from '../../domain/payments';
import { payoutStopOf, type PayoutFacts } from '../../domain/payout-stops';
import { findImpossibleFill } from '../valuation/uncertain-money';
import { FieldRefusedError } from '../known-names';
import { firstRow, type Queryable } from '../pool';

/** What a new transfer or charge must pass, whatever the account can afford. */

interface Payment {
  readonly accountId: string;
  readonly currency: string;
  /** The request's member with the amount. */
  readonly field: string;
  readonly change: Decimal;
  readonly balance: string;
}

/** Refuses a mistyped currency, and an amount that nobody can pay. @throws {FieldRefusedError} */
export async function requirePayment(
  queryable: Queryable,
  { accountId, currency, field, change, balance }: Payment,
): Promise<void> {
  const unit = smallestUnitOf(currency);
  const known = await firstRow(queryable, {
    // Before the first instrument, there is nothing to compare with but ISO 4217.
    text: `
      select from balances where account_id = $1::text and currency = $2::text
      union all select from trading_rules where account_id = $1::text and margin_currency = $2::text
      union all select from plans where terms ->> 'margin' = $2::text
      union all select from instruments where $2::text in (base_currency, quote_currency)
      union all select from instrument_terms where $2::text in (base_currency, quote_currency)
      union all select from plan_commissions where currency = $2::text
      union all select from commission_schedules where currency = $2::text
      union all select where $3::boolean and not exists (select from instruments) limit 1`,
    values: [accountId, currency, unit !== undefined],
  });
  if (known === undefined)
    throw new FieldRefusedError(
      'currency',
      `must be one of the account, or of a plan, an instrument or a commission; none has ${currency}`,
    );
  if (!isPayable(change, balance, currency))
    throw new FieldRefusedError(field, `must be a multiple of ${unit} ${currency}`);
}

/** An id counts for one account, so it alone doesn't keep a payment off a second one. @throws {FieldRefusedError} */
export async function refuseBookedElsewhere(
  queryable: Queryable,
  { transferId, accountId, kind, currency, amount }: TransferRequest,
): Promise<void> {
  const other = await firstRow<{ accountId: string }>(queryable, {
    text: `
      select account_id as "accountId" from transfers
      where (transfer_id collate "C" = $1::text or transfer_id collate "C" between $1::text || '~0' and $1::text || '~:')
        and account_id <> $2::text and refused_available is null
        and (kind, currency, amount) = ($3::text, $4::text, $5::numeric) limit 1`,
    values: [referenceOf(transferId), accountId, kind, currency, amount],
  });
  if (other === undefined) return;
  throw new FieldRefusedError(
    'transferId',
    `${BOOKED_ELSEWHERE} ${other.accountId}, with the same amount. Check whose payment it is`,
  );
}

const heldWith = (settlement: string, condition: string): string => `(
  select min(symbol) from positions p
  where p.account_id = $1::text and ${condition}
    and (select settlement from instrument_terms t where t.symbol = p.symbol) = '${settlement}')`;

/** Says why no money may leave an account now. Undefined if it may. */
export async function findStop(queryable: Queryable, accountId: string): Promise<string | undefined> {
  const doubt = await findImpossibleFill(queryable, accountId);
  if (doubt !== undefined) return `withdrawals are stopped while ${doubt}`;
  const facts = await firstRow<PayoutFacts>(queryable, {
    text: `
      select r.stop_withdrawals is not null as "isStopped", has_terms(r) as "hasTerms",
             r.margin_currency is not null as "hasMargin", r.funds is not null as "hasCashCheck",
             array(select json_build_object('balance', trim_scale(balance)::text, 'currency', currency)
                   from balances where account_id = $1::text and balance < 0 order by currency) as "debts",
             ${heldWith('full', 'quantity < 0')} as "shortSale", ${heldWith('profit', 'quantity <> 0')} as "unpaidPosition"
      from (select) always left join trading_rules r on r.account_id = $1::text and r.symbol = ''`,
    values: [accountId],
  });
  assert(facts !== undefined, 'an account without a rule has a row, too');
  return payoutStopOf(facts);
}
