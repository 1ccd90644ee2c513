import { packageRoot } from '../../src/platform/package-root';
import { PROCESSES } from '../cluster/installation';
import type { Incidents } from './incident';
import { PASSWORD } from './servers';

/** Everyday work, which must page nobody. */
export const QUIET_CASES: Incidents = {
  upgrade: {
    cause: async ({ bootstrap, processes }) => {
      const services = PROCESSES.map((name) => processes[name]);
      await Promise.all(services.map(({ supervised }) => supervised.stop()));
      await bootstrap(packageRoot());
      for (const service of services) service.root = packageRoot();
      await Promise.all(services.map(({ supervised }) => supervised.start()));
    },
    pages: 'nobody',
  },

  calm: { cause: () => undefined, pages: 'nobody' },

  /** It also rotates the password, with a second user. */
  restarts: {
    cause: async ({ sql, postgres, processes, undo }) => {
      await sql(`create role tekil_2 login password '${PASSWORD}' in role tekil_service_of_tekil`);
      for (const name of PROCESSES)
        await processes[name].restart(
          name === 'adapter' ? undefined : { DATABASE_URL: postgres.urlOf('tekil_2') },
        );
      await sql('alter role tekil nologin');
      undo(() => sql('alter role tekil login'));
    },
    pages: 'nobody',
  },
};
