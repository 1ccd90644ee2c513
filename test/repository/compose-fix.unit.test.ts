import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import { CONFIG_VARIABLES } from '../../src/config/config';
import { packageRoot } from '../../src/platform/package-root';

interface Service {
  readonly extends?: { readonly service: string };
  readonly build?: { readonly dockerfile: string; readonly additional_contexts: Record<string, string> };
  readonly command?: readonly string[];
  readonly environment?: Readonly<Record<string, string | null>>;
  readonly volumes?: readonly string[];
  readonly configs?: readonly { readonly source: string; readonly target: string }[];
}

interface ComposeFile {
  readonly name: string;
  readonly services: Readonly<Record<string, Service>>;
  readonly configs: Readonly<Record<string, { readonly content: string }>>;
}

const read = (file: string): string => readFileSync(join(packageRoot(), file), 'utf8');
const plain = parse(read('docker-compose.yml'), { merge: true }) as ComposeFile;
const fix = parse(read('docker-compose.fix.yml'), { merge: true }) as ComposeFile;
const adapter = fix.services['fix-adapter']!;

describe('docker-compose.fix.yml', () => {
  test('runs fix-adapter instead of the simulated venue, with data of its own', () => {
    const programs = Object.keys({ ...plain.services, ...fix.services })
      .flatMap((name) => fix.services[name]?.command ?? plain.services[name]?.command ?? [])
      .flatMap((word) => /^dist\/src\/services\/(.+)\.js$/.exec(word)?.[1] ?? []);
    expect(programs).toContain('fix-adapter');
    expect(programs).not.toContain('simulated-venue');
    expect(programs.filter((name) => !existsSync(join(packageRoot(), `src/services/${name}.ts`)))).toEqual(
      [],
    );
    expect(fix.name).not.toBe(plain.name);
  });

  test.each(Object.entries(fix.services))(
    'bases %s on an existing service and variables',
    (name, service) => {
      expect(Object.keys(plain.services)).toContain(service.extends?.service ?? name);
      expect(CONFIG_VARIABLES).toEqual(expect.arrayContaining(Object.keys(service.environment ?? {})));
    },
  );

  test('mounts the settings of the session, and has no default for the quotes', () => {
    const folder = adapter.volumes![0]!.split(':').at(-2)!;
    expect(adapter.environment!['FIX_SETTINGS_FILE']).toBe(`${folder}/orders.json`);
    expect(fix.services['quote-health']!.environment!['QUOTE_SOURCE']).toMatch(/^\$\{QUOTE_SOURCE:\?/);
  });

  test('adds the engine to the image of this checkout, not to that of some release', () => {
    const { dockerfile, additional_contexts: contexts } = adapter.build!;
    const image = /^ARG TEKIL_IMAGE=(.+)$/m.exec(read(dockerfile))![1]!;
    expect(contexts).toEqual({ [image]: 'service:bootstrap' });
    expect(read(dockerfile)).not.toMatch(/tekil[\w-]*:\d/);
  });

  test('tells Prometheus and the console about the adapter', () => {
    const { source, target } = fix.services['prometheus']!.configs![0]!;
    const port = plain.services[adapter.extends!.service]!.environment!['ADMIN_PORT']!;
    expect(parse(fix.configs[source]!.content)).toEqual([{ targets: [`fix-adapter:${port}`] }]);
    expect(fix.services['console']!.environment).toEqual({ FIX_ADAPTER_URLS: `http://fix-adapter:${port}` });
    expect(read('deploy/prometheus/prometheus.yml')).toContain(`files: [${target}]`);
  });
});
