import {
  createContext,
  use,
  useCallback,
  useId,
  useLayoutEffect,
  useState,
  type ReactElement,
  type ReactNode,
} from 'react';
import { isSignedOut, messageOf, type Reading } from '../api/api';
import { Contained } from './contained';
import { capitalised } from '../format/words';

/**
 * No page says what it doesn't know. A component that needs a reading calls `useAwaited`. The nearest `Known` around it then hides
 * its content until the data is there, and greys it while the data is old. Every page, card and `Data` has one, and an
 * error in its content goes no further.
 */

interface Gap {
  readonly isMissing: boolean;
  /** Empty while the answer is awaited. */
  readonly fault: string;
}

const ReportGap = createContext<(id: string, gap: Gap | undefined) => void>(() => undefined);

/** The fault that the page names already, so that its parts don't repeat it. */
export const NamedFault = createContext('');

/** Returns the data of a reading. Nobody sees what the component renders without it, so any default will do. */
export function useAwaited<T>({ data, error, isOutdated = false }: Reading<T>): T | undefined {
  const report = use(ReportGap);
  const id = useId();
  const isMissing = data === undefined;
  // The form to sign in again says it better.
  const fault = error === null || isSignedOut(error) ? '' : capitalised(messageOf(error));
  useLayoutEffect(() => {
    if (!isMissing && !isOutdated && fault === '') return undefined;
    report(id, { isMissing, fault });
    return () => {
      report(id, undefined);
    };
  }, [report, id, isMissing, isOutdated, fault]);
  return data;
}

export function Known({
  isQuiet = false,
  children,
}: {
  /** True for a button or a link, which needs no word while it loads. */
  readonly isQuiet?: boolean;
  readonly children: ReactNode;
}): ReactElement {
  const [gaps, setGaps] = useState<readonly (Gap & { readonly id: string })[]>([]);
  const report = useCallback((id: string, gap: Gap | undefined) => {
    setGaps((all) => [
      ...all.filter((each) => each.id !== id),
      ...(gap === undefined ? [] : [{ ...gap, id }]),
    ]);
  }, []);
  const named = use(NamedFault);
  const isMissing = gaps.some((gap) => gap.isMissing);
  const fault = gaps.find((gap) => gap.fault !== '')?.fault ?? '';
  const state = isMissing ? 'missing' : gaps.length > 0 ? 'old' : '';
  return (
    <>
      <Notice {...{ isMissing, isQuiet, fault }} isNamed={fault === named} />
      <div className={`known ${state}`} aria-busy={gaps.length > 0 && fault === ''}>
        <ReportGap value={report}>
          <NamedFault value={fault || named}>
            <Contained>{children}</Contained>
          </NamedFault>
        </ReportGap>
      </div>
    </>
  );
}

function Notice({
  isMissing,
  isQuiet,
  isNamed,
  fault,
}: Gap & { readonly isQuiet: boolean; readonly isNamed: boolean }): ReactElement | null {
  if (fault !== '' && !isNamed) {
    return (
      <p role="alert" className="fault">
        {fault}
      </p>
    );
  }
  return isMissing && !isQuiet ? <p className="empty">{fault === '' ? 'Loading' : 'Unknown'}</p> : null;
}
