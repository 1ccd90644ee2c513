import type { ReactElement } from 'react';
import { Link } from 'wouter';
import { UNKNOWN_LIGHTS, type Light } from '../../domain/lights';
import { api, useLive } from '../api/api';

/** The same as the overview's, so that the server makes its checks once for both. */
const REFRESH_MS = 5_000;

/** The page that explains a light. */
const PAGES: Readonly<Partial<Record<Light['name'], string>>> = {
  trading: '/controls',
  'venue states': '/controls',
  quotes: '/quotes',
};

const CLASSES: Readonly<Record<Light['state'], string>> = {
  good: 'dot',
  unknown: 'dot unknown',
  warn: 'dot warn',
  halted: 'dot warn bad',
};

/** The lights on top of every page. While the server doesn't state them, they are grey. */
export function Lights({ isSilent = false }: { readonly isSilent?: boolean }): ReactElement {
  const { data, error } = useLive(['lights'], () => api.GET('/v1/operator/lights'), {
    refetchInterval: REFRESH_MS,
  });
  const isKnown = data !== undefined && error === null && !isSilent;
  const lights: readonly Light[] = isKnown ? data.lights : Object.values(UNKNOWN_LIGHTS);
  return (
    <div className="states">
      {lights.map(({ name, state, text }) => (
        <Link key={name} href={PAGES[name] ?? '/system'} className={CLASSES[state]} title={text}>
          {text}
        </Link>
      ))}
    </div>
  );
}
