-- The margin terms of the trading rules. `draft` is a rule with the members of the API that counts instead of the stored one. So a change
-- can be judged without locking its row, which a halt may need. Without a draft, the planner reduces this to the table.
create or replace function margin_rules(draft jsonb)
returns table (account_id text, symbol text, margin_currency text, close_out boolean, margin_price text, margin_rate numeric,
               min_margin_rate numeric, plan text)
language sql stable as $body$
  select account_id, symbol, margin_currency, close_out, margin_price, margin_rate, min_margin_rate, plan
  from (
    select account_id, symbol, margin_currency, close_out, margin_price, margin_rate, min_margin_rate, plan, false as is_draft
    from trading_rules
    union all
    select draft ->> 'accountId', draft ->> 'symbol', draft ->> 'margin', (draft ->> 'closeOut')::boolean, draft ->> 'marginPrice',
           (draft ->> 'marginRate')::numeric, (draft ->> 'minMarginRate')::numeric, draft ->> 'plan', true
  ) r
  where case when is_draft then draft is not null
             else draft is null or account_id <> draft ->> 'accountId' or symbol <> draft ->> 'symbol' end
$body$;
