import type { ReactElement } from 'react';
import { PhaseText } from '../actions/phase';
import { useLifeCycle } from '../actions/use-life-cycle';
import { callSession, isSignedOut, messageOf, type Answer, type Session } from '../api/api';

async function endSession(): Promise<Answer<unknown>> {
  await callSession('DELETE').catch((cause: unknown) => {
    if (!isSignedOut(cause)) throw new Error(`you may still be signed in: ${messageOf(cause)}`, { cause });
  });
  return { data: undefined };
}

/** Loading the page again forgets everything that it has read. */
function reload(): void {
  window.location.assign('/');
}

export function SignOut({ session }: { readonly session: Session }): ReactElement {
  const { state, press } = useLifeCycle();
  return (
    <>
      <PhaseText state={state} />
      <button
        type="button"
        className="link"
        title={session.person?.name ?? `signed in with the key ${session.keyId}`}
        onClick={() => {
          press({ fields: '', question: '', subject: 'Sign out', run: endSession, onDone: reload });
        }}
      >
        Sign out
      </button>
    </>
  );
}
