import { closeSync, constants, openSync, writeFileSync, writeSync } from 'node:fs';
import { Socket } from 'node:net';
import { join } from 'node:path';
import { PROCESSES, type ProcessName } from '../cluster/installation';
import type { Incident, Incidents, Stage } from './incident';
import { endSessionsOf } from './server-incidents';
import { run } from './servers';

/** More than a pipe holds. */
const PIPE_BYTES = 1 << 20;

function stepClock(name: ProcessName, seconds: string): Incident {
  const setOffset = (folder: string, offset: string): string => {
    const file = join(folder, 'clock');
    writeFileSync(file, offset);
    return file;
  };
  return {
    prepare: async ({ processes, folder }) =>
      processes[name].restart({
        LD_PRELOAD: await run('faketime', '-m', '-f', '+0', 'printenv', 'LD_PRELOAD'),
        FAKETIME_TIMESTAMP_FILE: setOffset(folder, '+0'),
        FAKETIME_CACHE_DURATION: '1',
        FAKETIME_DONT_FAKE_MONOTONIC: '1',
        FAKETIME_FORCE_MONOTONIC_FIX: '0',
      }),
    cause: ({ folder, undo }) => {
      setOffset(folder, seconds);
      undo(() => setOffset(folder, '+0'));
    },
    pages: new RegExp(`(?=.*clock)(?=.*${name})`, 'i'),
    status: /clock/,
  };
}

/** Lowers a limit of a running process. */
async function limit({ processes, undo }: Stage, name: ProcessName, resource: string, value: number) {
  const prlimit = (...args: readonly string[]) => run('prlimit', `--pid=${processes[name].pid}`, ...args);
  const before = await prlimit(`--${resource}`, '--output=SOFT', '--noheadings');
  await prlimit(`--${resource}=${value}:`);
  undo(() => prlimit(`--${resource}=${before}:`));
}

/** The process ends and leaves Prometheus' discovery, as after an eviction. */
function evict(name: ProcessName): Incident {
  return {
    cause: async ({ processes, monitoring, undo }) => {
      monitoring.discover(PROCESSES.filter((each) => each !== name));
      await processes[name].supervised.stop();
      undo(async () => {
        await processes[name].supervised.start();
        monitoring.discover(PROCESSES);
      });
    },
    pages: new RegExp(name),
  };
}

/** Incidents of one process or its machine. */
export const PROCESS_INCIDENTS: Incidents = {
  'api-clock-ahead': stepClock('order-api', '+30'),
  'adapter-clock-ahead': stepClock('adapter', '+30'),

  /** Each write to a log fails, as on a full disk. */
  'full-log': {
    cause: async (stage) => {
      for (const name of PROCESSES) await limit(stage, name, 'fsize', 0);
      await stage.clients.askForUnknownOrder();
      // That gives the other processes something to log.
      await stage.sql(endSessionsOf('tekil'));
    },
    pages: 'nobody',
  },

  'stalled-log': {
    prepare: async ({ folder, processes, undo }) => {
      const LOG_FILE = join(folder, 'log-pipe');
      await run('mkfifo', LOG_FILE);
      const fd = openSync(LOG_FILE, constants.O_RDWR | constants.O_NONBLOCK);
      undo(() => new Socket({ fd }).resume());
      await processes['order-api'].restart({ LOG_FILE });
    },
    cause: async ({ folder, clients }) => {
      const fd = openSync(join(folder, 'log-pipe'), constants.O_WRONLY | constants.O_NONBLOCK);
      writeSync(fd, Buffer.alloc(PIPE_BYTES));
      closeSync(fd);
      await clients.askForUnknownOrder();
    },
    pages: 'nobody',
  },

  'no-file-descriptors': {
    cause: async (stage) => {
      await limit(stage, 'order-api', 'nofile', 16);
      await stage.sql(endSessionsOf('tekil'));
    },
    pages: /order-api/,
  },

  'evicted-bridge': evict('fill-bridge'),
  'evicted-worker': evict('order-worker'),
  'evicted-adapter': { ...evict('adapter'), pages: /VenueDown.*main/ },

  'frozen-gate': {
    cause: ({ processes, undo }) => {
      const { pid } = processes['quote-health'];
      process.kill(pid, 'SIGSTOP');
      undo(() => process.kill(pid, 'SIGCONT'));
    },
    pages: /quote-health/,
  },
};
