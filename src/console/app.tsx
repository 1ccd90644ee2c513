import { Dialog } from '@base-ui/react/dialog';
import { useQuery, useQueryClient } from '@tanstack/react-query';
import { useState, type ReactElement, type SubmitEvent } from 'react';
import { Route, Switch } from 'wouter';
import { textIn } from './action';
import { callSession, isSignedOut, messageOf, SESSION_KEY } from './api';
import { Frame } from './frame';
import { AccountPage, AccountsPage } from './pages/accounts';
import { BalancesPage, EntriesPage } from './pages/balances';
import { ControlsPage } from './pages/controls';
import { DayPage } from './pages/day';
import { DaysPage } from './pages/days';
import { DecisionPage } from './pages/decision';
import { DecisionsPage } from './pages/decisions';
import { InstrumentsPage } from './pages/instruments';
import { NowPage } from './pages/now';
import { OrderPage } from './pages/order';
import { OrdersPage } from './pages/orders';
import { PositionPage } from './pages/position';
import { PositionsPage } from './pages/positions';
import { QuotesPage } from './pages/quotes';
import { ReconciliationPage } from './pages/reconciliation';
import { SystemPage } from './pages/system';
import { Title } from './parts';

const CHECK_SESSION_MS = 30_000;

export function App(): ReactElement {
  const session = useQuery({
    queryKey: SESSION_KEY,
    queryFn: () => callSession('GET'),
    retry: false,
    refetchInterval: CHECK_SESSION_MS,
  });
  if (session.isPending) return <main aria-busy="true" />;
  if (session.data === undefined) return <SignIn />;
  return (
    <>
      <Frame session={session.data}>
        <Pages temporalUiUrl={session.data.temporalUiUrl} />
      </Frame>
      <SignInAgain isOpen={isSignedOut(session.error)} />
    </>
  );
}

function Pages({ temporalUiUrl }: { readonly temporalUiUrl: string | undefined }): ReactElement {
  return (
    <Switch>
      <Route path="/" component={NowPage} />
      <Route path="/orders" component={OrdersPage} />
      <Route path="/orders/:accountId/:clientOrderId">
        {(order) => <OrderPage {...order} temporalUiUrl={temporalUiUrl} />}
      </Route>
      <Route path="/decisions" component={DecisionsPage} />
      <Route path="/decisions/:executionRef">{(params) => <DecisionPage {...params} />}</Route>
      <Route path="/positions" component={PositionsPage} />
      <Route path="/positions/:accountId/:symbol">{(position) => <PositionPage {...position} />}</Route>
      <Route path="/accounts" component={AccountsPage} />
      <Route path="/accounts/:accountId">
        {({ accountId }) => <AccountPage key={accountId} accountId={accountId} />}
      </Route>
      <Route path="/instruments" component={InstrumentsPage} />
      <Route path="/days" component={DaysPage} />
      <Route path="/days/:accountId/:day">{(key) => <DayPage {...key} />}</Route>
      <Route path="/balances" component={BalancesPage} />
      <Route path="/balances/:accountId/:currency">
        {(key) => <EntriesPage key={`${key.accountId} ${key.currency}`} {...key} />}
      </Route>
      <Route path="/reconciliation" component={ReconciliationPage} />
      <Route path="/controls" component={ControlsPage} />
      <Route path="/quotes" component={QuotesPage} />
      <Route path="/system" component={SystemPage} />
      <Route>
        <Title>This page does not exist</Title>
        <p className="card w12">This page does not exist.</p>
      </Route>
    </Switch>
  );
}

function SignIn(): ReactElement {
  return (
    <main className="sign-in">
      <div className="card">
        <h1>Tekil</h1>
        <SignInForm />
        <p className="quiet">
          <code>tekil api-key create --account NAME --operator</code> creates a key.
        </p>
      </div>
    </main>
  );
}

/** What was typed on the page behind it stays. */
function SignInAgain({ isOpen }: { readonly isOpen: boolean }): ReactElement {
  return (
    <Dialog.Root open={isOpen}>
      <Dialog.Portal>
        <Dialog.Backdrop className="backdrop" />
        <Dialog.Popup className="dialog">
          <Dialog.Title>You were signed out</Dialog.Title>
          <Dialog.Description>
            The figures behind this are old. Sign in again to continue where you were.
          </Dialog.Description>
          <SignInForm />
        </Dialog.Popup>
      </Dialog.Portal>
    </Dialog.Root>
  );
}

function SignInForm(): ReactElement {
  const client = useQueryClient();
  const [fault, setFault] = useState('');
  const signIn = (event: SubmitEvent<HTMLFormElement>): void => {
    event.preventDefault();
    callSession('POST', textIn(new FormData(event.currentTarget), 'key'))
      .then(() => client.invalidateQueries())
      .catch((error: unknown) => {
        setFault(isSignedOut(error) ? 'This key is not valid, or no longer.' : messageOf(error));
      });
  };
  return (
    <form onSubmit={signIn}>
      <label>
        API key of an operator
        <input name="key" type="password" autoComplete="current-password" required />
      </label>
      <p role="alert" className="fault">
        {fault}
      </p>
      <footer>
        <button type="submit" className="button main">
          Sign in
        </button>
      </footer>
    </form>
  );
}
