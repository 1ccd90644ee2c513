import type { ComponentType, ReactElement, ReactNode } from 'react';
import { Link, Route, Switch } from 'wouter';
import { usePathname } from 'wouter/use-browser-location';
import { ID_PAGES, idsInPath, type IdPage, type IdsOf } from '../../domain/console-paths';
import { ACCOUNT_ID } from '../../domain/order';
import { api, useLive } from '../api/api';
import { SLOWLY, type Client } from '../api/client';
import { AccountsPage } from '../pages/accounts';
import { AuditLogPage } from '../pages/audit-log';
import { BalancesPage, EntriesPage } from '../pages/balances';
import { ClientPage } from '../pages/client';
import { ClientStatementPage } from '../pages/client-statement';
import { CommissionsPage } from '../pages/commissions';
import { ControlsPage } from '../pages/controls';
import { DayPage } from '../pages/day';
import { DaysPage } from '../pages/days';
import { DecisionPage } from '../pages/decision';
import { DecisionsPage } from '../pages/decisions';
import { FillsPage } from '../pages/fills';
import { FirmPage } from '../pages/firm';
import { GroupPage } from '../pages/group';
import { GroupsPage } from '../pages/groups';
import { InstrumentsPage } from '../pages/instruments';
import { MarginPage } from '../pages/margin';
import { NightPage } from '../pages/night';
import { NowPage } from '../pages/now';
import { OrderPage } from '../pages/order';
import { OrdersPage } from '../pages/orders';
import { PlansPage } from '../pages/plans';
import { PositionPage } from '../pages/position';
import { PositionsPage } from '../pages/positions';
import { QuotesPage } from '../pages/quotes';
import { ReconciliationPage } from '../pages/reconciliation';
import { SwapsPage } from '../pages/swaps';
import { SystemPage } from '../pages/system';
import { useAwaited } from './known';
import { Title } from './parts';

export function Pages(): ReactElement {
  return (
    <Switch>
      <Route path="/" component={NowPage} />
      <Route path="/orders" component={OrdersPage} />
      <IdRoute path={ID_PAGES.order} page={OrderPage} />
      <Route path="/groups" component={GroupsPage} />
      <IdRoute path={ID_PAGES.group} page={GroupPage} />
      <Route path="/fills" component={FillsPage} />
      <Route path="/decisions" component={DecisionsPage} />
      <IdRoute path={ID_PAGES.decision} page={DecisionPage} />
      <Route path="/positions" component={PositionsPage} />
      <IdRoute path={ID_PAGES.position} page={PositionPage} />
      <Route path="/accounts" component={AccountsPage} />
      <IdRoute path={ID_PAGES.account} page={ClientPage} guard={OfClient} />
      <IdRoute path={ID_PAGES.statement} page={ClientStatementPage} guard={OfClient} />
      <Route path="/instruments" component={InstrumentsPage} />
      <Route path="/days" component={DaysPage} />
      <IdRoute path={ID_PAGES.day} page={DayPage} guard={OfClient} />
      <Route path="/balances" component={BalancesPage} />
      <IdRoute path={ID_PAGES.entries} page={EntriesPage} guard={OfClient} />
      <Route path="/margin" component={MarginPage} />
      <Route path="/plans" component={PlansPage} />
      <Route path="/commissions" component={CommissionsPage} />
      <Route path="/reconciliation" component={ReconciliationPage} />
      <Route path="/controls" component={ControlsPage} />
      <Route path="/audit" component={AuditLogPage} />
      <Route path="/firm" component={FirmPage} />
      <Route path="/night" component={NightPage} />
      <Route path="/swaps" component={SwapsPage} />
      <Route path="/quotes" component={QuotesPage} />
      <Route path="/system" component={SystemPage} />
      <Route component={NoPage} />
    </Switch>
  );
}

interface Guarded {
  readonly children: ReactNode;
}

/** A route with ids. Those of wouter are half decoded, so that `a%41b` and `aAb` can't be told apart. */
function IdRoute<P extends IdPage>({
  path,
  page: Page,
  guard: Guard,
}: {
  readonly path: P;
  readonly page: (ids: NoInfer<IdsOf<P>>) => ReactElement;
  readonly guard?: ComponentType<NoInfer<IdsOf<P>> & Guarded>;
}): ReactElement {
  const pathname = usePathname();
  const ids = idsInPath(path, pathname);
  if (ids === undefined) return <NoPage />;
  // Nothing that was typed or opened for one id stays for another.
  const page = <Page key={pathname} {...ids} />;
  return Guard === undefined ? page : <Guard {...ids}>{page}</Guard>;
}

function NoPage(): ReactElement {
  return (
    <>
      <Title>This page does not exist</Title>
      <p className="card w12">This page does not exist.</p>
    </>
  );
}

/** The API answers for any account id, with nothing, so a misspelt one would look like a client without money. */
function OfClient({ accountId, children }: Client & Guarded): ReactNode {
  return ACCOUNT_ID.test(accountId) ? (
    <IfClientExists accountId={accountId}>{children}</IfClientExists>
  ) : (
    <NoClient accountId={accountId} />
  );
}

function IfClientExists({ accountId, children }: Client & Guarded): ReactNode {
  const read = () => api.GET('/v1/operator/accounts', { params: { query: { accountId } } });
  const found = useAwaited(useLive(['accounts', accountId], read, SLOWLY));
  return found?.accounts.length === 0 ? <NoClient accountId={accountId} /> : children;
}

function NoClient({ accountId }: Client): ReactElement {
  return (
    <>
      <Title>No such client</Title>
      <section className="card w12" aria-label="No such client">
        <p>There is no client with the account id “{accountId}”.</p>
        <p>
          <Link href={`/accounts?${new URLSearchParams({ text: accountId }).toString()}`}>
            Search the clients
          </Link>
        </p>
      </section>
    </>
  );
}
