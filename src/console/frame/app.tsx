import { Dialog } from '@base-ui/react/dialog';
import { useQueryClient } from '@tanstack/react-query';
import { useState, type ReactElement, type SubmitEvent } from 'react';
import { textIn } from '../actions/action';
import { ApiError, callSession, isSignedOut, messageOf, SESSION_KEY, useRead } from '../api/api';
import { Frame } from './frame';
import { OUTAGE_HELP } from './help';
import { Pages } from './routes';
import { SignOnLink } from './sign-on';
import { capitalised } from '../format/words';

const CHECK_SESSION_MS = 30_000;

export function App(): ReactElement {
  const { data: session, error } = useRead({
    queryKey: SESSION_KEY,
    queryFn: () => callSession('GET'),
    refetchInterval: CHECK_SESSION_MS,
  });
  const outage = outageIn(error);
  if (session === undefined) {
    if (outage !== '') return <Outage fault={outage} />;
    return error === null ? (
      <main aria-busy="true" className="sign-in quiet">
        Loading
      </main>
    ) : (
      <SignIn />
    );
  }
  return (
    <>
      <Frame session={session} outage={outage}>
        <Pages />
      </Frame>
      <SignInAgain isOpen={isSignedOut(error)} />
    </>
  );
}

/** Why the session can't be read. Empty if it can, or if it was refused. */
function outageIn(error: Error | null): string {
  const isRefused = error instanceof ApiError && [401, 403].includes(error.problem.status);
  return error === null || isRefused ? '' : capitalised(messageOf(error));
}

/** Nobody knows if there is a session, so it would be wrong to ask for a key. */
function Outage({ fault }: { readonly fault: string }): ReactElement {
  return (
    <main className="sign-in">
      <div className="card">
        <h1>Tekil</h1>
        <p role="alert" className="fault">
          {fault}.
        </p>
        <p className="quiet">This page keeps trying. You stay signed in if you were.</p>
        <p>
          <a href={OUTAGE_HELP}>What to do in an outage</a>
        </p>
      </div>
    </main>
  );
}

function SignIn(): ReactElement {
  return (
    <main className="sign-in">
      <div className="card">
        <h1>Tekil</h1>
        <SignOnLink />
        <SignInForm />
        <p className="quiet">
          <code>tekil api-key create --account NAME --operator</code> creates a key. The{' '}
          <a href="/docs/">manual</a> needs none.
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
          <SignOnLink inSecondTab />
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
        setFault(isSignedOut(error) ? 'This key is not valid, or no longer.' : capitalised(messageOf(error)));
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
