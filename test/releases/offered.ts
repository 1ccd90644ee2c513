import { offeredApi } from './offered-api';
import { offeredCommands, offeredFiles } from './offered-commands';
import { offeredErrors, offeredQuotes, offeredTopics, offeredWorkflows } from './offered-contracts';
import { offeredMonitoring, offeredPrograms, offeredSettings } from './offered-installation';
import type { Schemas } from './schema';

/** What Tekil offers to the programs that use it, on one subject. */
export interface Offers {
  /** What programs send. */
  readonly sent?: Schemas;
  /** What programs read. */
  readonly read?: Schemas;
  /** What programs rely on. A text stays as it is, and a list loses nothing. */
  readonly known?: Readonly<Record<string, string | readonly string[]>>;
  /** The schemas that others refer to by name. */
  readonly definitions?: Schemas;
}

const SUBJECTS = {
  api: offeredApi,
  commands: offeredCommands,
  errors: offeredErrors,
  files: offeredFiles,
  monitoring: offeredMonitoring,
  programs: offeredPrograms,
  quotes: offeredQuotes,
  settings: offeredSettings,
  topics: offeredTopics,
  workflows: offeredWorkflows,
} as const;

export type Subject = keyof typeof SUBJECTS;

/** Returns what the code of this checkout offers. */
export function offeredToday(): Readonly<Record<Subject, Offers>> {
  return Object.fromEntries(
    Object.entries(SUBJECTS).map(([subject, offers]) => [subject, offers()]),
  ) as Record<Subject, Offers>;
}
