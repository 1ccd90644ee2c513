import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { programFolder } from '../../src/dev/home';
import { which } from '../../src/dev/programs/commands';
import { packageRoot } from '../../src/platform/package-root';

/** Recordings of real venues are not part of the repository. They are expected in a folder beside it. */
export const RECORDINGS = join(packageRoot(), '../shared/data');

const ALPACA_MOCK_FOLDER = join(programFolder(), 'alpaca-mock-0.35.1');
export const ALPACA_MOCK = join(ALPACA_MOCK_FOLDER, 'bin', 'alpaca-mock');

const JAEGER_FOLDER = join(programFolder(), 'jaeger-1.75.0');
const JAEGER_PACKAGE = 'github.com/jaegertracing/jaeger/cmd/jaeger';
export const JAEGER = join(JAEGER_FOLDER, 'jaeger');

/** Debian gives it a longer name. */
export const ALERTMANAGER = which('alertmanager') === undefined ? 'prometheus-alertmanager' : 'alertmanager';

const BROWSERS = ['chromium', 'chromium-browser', 'google-chrome-stable', 'google-chrome'];

/** Returns the path in CHROMIUM if it is set, otherwise the first browser on the PATH. */
export function findChromium(): string | undefined {
  const named = process.env['CHROMIUM'] ?? '';
  return named === '' ? BROWSERS.map(which).find((path) => path !== undefined) : named;
}

const onPath = (program: string, itsPackage = program, source = 'apt') => ({
  isPresent: () => which(program) !== undefined,
  remedy: `${source}: ${itsPackage}`,
});

/** What the system tests need beyond `npm start`. */
export const OUTSIDE = {
  chromium: { isPresent: () => findChromium() !== undefined, remedy: 'apt: chromium, or set CHROMIUM' },
  curl: onPath('curl'),
  git: onPath('git'),
  kcat: onPath('kcat'),
  openssl: onPath('openssl'),
  pgbouncer: onPath('pgbouncer'),
  promtool: onPath('promtool', 'prometheus'),
  ps: onPath('ps', 'procps'),
  tshark: onPath('tshark'),
  zsh: onPath('zsh'),
  recordings: { isPresent: () => existsSync(RECORDINGS), remedy: `of real venues, in ${RECORDINGS}` },
};

/** The drills also run the files of a deployment. */
export const OUTSIDE_FOR_DRILLS = {
  ...OUTSIDE,
  root: {
    isPresent: () => process.platform === 'linux' && process.getuid?.() === 0,
    remedy: 'run them as root on Linux, for namespaces and mounts',
  },
  'alpaca-mock': {
    isPresent: () => existsSync(ALPACA_MOCK),
    remedy: `with Rust: cargo install alpaca-mock@0.35.1 --locked --debug --ignore-rust-version --root ${ALPACA_MOCK_FOLDER}`,
  },
  jaeger: {
    isPresent: () => existsSync(JAEGER),
    remedy: `with Go, in the new folder ${JAEGER_FOLDER}: go mod init tools && go get -tool ${JAEGER_PACKAGE}@v1.75.0 && go build ${JAEGER_PACKAGE}`,
  },
  alertmanager: onPath(ALERTMANAGER, 'prometheus-alertmanager'),
  faketime: onPath('faketime'),
  ip: onPath('ip', 'iproute2'),
  javac: onPath('javac', 'default-jdk-headless'),
  buildah: onPath('buildah'),
  debootstrap: onPath('debootstrap'),
  'docker-compose': onPath('docker-compose', 'docker-compose', 'conda-forge'),
  etcd: onPath('etcd', 'etcd', 'conda-forge'),
  'kube-apiserver': onPath('kube-apiserver', 'kubernetes-server', 'conda-forge'),
  'kube-controller-manager': onPath('kube-controller-manager', 'kubernetes-server', 'conda-forge'),
  kubectl: onPath('kubectl', 'kubernetes-client', 'conda-forge'),
};

type Need = keyof typeof OUTSIDE_FOR_DRILLS;

const arePresent = (needs: readonly Need[]): boolean =>
  needs.every((need) => OUTSIDE_FOR_DRILLS[need].isPresent());

/** Ends the name of a skipped test that lacks nothing else. `.ci/run` looks for it. */
export const LACKS_RECORDING = '(lacks its recording)';

const skipUnrecorded = (skip: (name: string, body: () => undefined) => void) => (name: string) => {
  skip(`${name} ${LACKS_RECORDING}`, () => undefined);
};

/** Defines a test that is skipped if the machine lacks something. docs/testing.md says when that fails `.ci/run`. */
export function testWith(...needs: readonly Need[]): jest.It {
  if (arePresent(needs)) return test;
  if (!arePresent(needs.filter((need) => need !== 'recordings'))) return test.skip;
  const each = (cases: readonly unknown[]) => skipUnrecorded(test.skip.each(cases));
  return Object.assign(skipUnrecorded(test.skip), { each }) as unknown as jest.It;
}

export const describeWith = (...needs: readonly Need[]): jest.Describe =>
  arePresent(needs) ? describe : describe.skip;
