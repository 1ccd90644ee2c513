-- What exits can close of a position at a venue. Null while a booking that a restore has lost, and that may change it, waits for a
-- decision. What a close has reserved is left out, so brackets make room for it, and get back what it doesn't sell.
-- So are the sales whose fills are only announced.
--
-- Each kind of lost action has its account and symbol in other members, so the text of the entry is searched instead. The account must
-- be a whole word, between quotes or spaces. A false match is on the safe side: the result is null until the action is decided.
--
-- A spot position follows fees in its base currency only with the next statement, so what its balance lacks because of fees is taken
-- off. An account with the cash check can only sell what that balance and its other sells leave.
create or replace function held_for_exits(account text, traded text, held_side text, at_venue text) returns numeric
language plpgsql stable as $body$
declare
  held record;
  base record;
  closes record;
begin
  if exists (
    select from lost_actions
    where state = 'waiting' and action in ('book adjustment', 'agree to adopt difference', 'adopt execution', 'replay execution')
      and entry::text ~ ('[" ]' || account || '[" ]') and (action like '%execution' or strpos(entry::text, traded) > 0))
  then
    return null;
  end if;
  closes := reserved_for_closes(account, traded, held_side, at_venue);
  select coalesce(there, 0) - closes.reserved
         - (select coalesce(sum(quantity), 0) from announced_sales(account, traded, held_side, at_venue)) as there into held
  from held_against(account, traded, case held_side when 'buy' then 'sell' else 'buy' end, at_venue);
  select trunc(coalesce(b.balance, 0) / t.multiplier, 18) as balance, round(-coalesce(b.fees, 0) / t.multiplier, 18) as fees into base
  from instrument_terms t left join balances b on b.account_id = account and b.currency = t.base_currency
  where t.symbol = traded and t.settlement = 'spot' and held_side = 'buy';
  if not found then
    return held.there;
  end if;
  held.there := held.there - unbooked_fees_at(account, traded, at_venue);
  if not exists (select from trading_rules where account_id = account and funds = 'cash') then
    return held.there;
  end if;
  return least(held.there, base.balance - closes.reserved - case when base.fees <= 0 then 0 else (
    select coalesce(sum(live_quantity(o)), 0) - closes.ordered from orders o
    where account_id = account and symbol = traded and side = 'sell' and (group_role in ('stopLoss', 'takeProfit')) is not true
      and status in ('PENDING_NEW', 'NEW', 'UNACKNOWLEDGED', 'PARTIALLY_FILLED')) end);
end
$body$;
