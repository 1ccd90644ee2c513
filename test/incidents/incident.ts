import type { Clients } from './clients';
import type { Installation } from './installation';
import type { Monitoring } from './monitoring';

/** The installation, and what an incident can do with it. */
export interface Stage extends Installation {
  readonly clients: Clients;
  readonly monitoring: Monitoring;
  /** Adds a step to the removal of the cause. The last one runs first. */
  readonly undo: (step: () => unknown) => void;
  /** Fails the incident unless the text matches. */
  readonly expectText: (what: string, text: string, pattern: RegExp) => void;
  /** Fills an entry and a stop at the venue. Otherwise that happens right after the cause. */
  readonly moveMarket: () => void;
}

export interface Incident {
  /** Runs before the monitoring starts. Processes that it gives other settings keep them until the incident is judged. */
  readonly prepare?: (stage: Installation & Pick<Stage, 'clients' | 'undo'>) => Promise<unknown>;
  readonly cause: (stage: Stage) => unknown;
  /** Matches the name and summary of the page that must arrive. With `nobody`, clients must go on trading, and no page may arrive. */
  readonly pages: RegExp | 'nobody';
  /** Matches a line of `tekil status` that reports a fault. */
  readonly status?: RegExp;
}

export type Incidents = Readonly<Record<string, Incident>>;
