import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { environment } from '../../src/config/config';
import { createMetrics } from '../../src/platform/metrics';
import { packageRoot } from '../../src/platform/package-root';
import { alertRules } from '../repository/deployed-rules';
import type { Offers } from './offered';
import { schemasOf, type Schema } from './schema';

const read = (file: string): string => readFileSync(join(packageRoot(), file), 'utf8');

/** The environment variables. `.env.example` shows the default of each as it would be written there. */
export function offeredSettings(): Offers {
  const { schemas } = schemasOf(environment.shape, 'input');
  const written = [...read('.env.example').matchAll(/^(# )?([A-Z][A-Z0-9_]+)(?:=(.*))?$/gm)];
  const required = written.filter(([, comment]) => comment === undefined).map(([, , name = '']) => name);
  const defaults = new Map(written.map(([, comment, name = '', value]) => [name, comment && value]));
  const properties = Object.entries(schemas).map(([name, { default: _, ...schema }]): [string, Schema] => {
    const initial = defaults.get(name);
    return [name, initial === undefined ? schema : { ...schema, default: initial }];
  });
  return { sent: { 'the environment': { properties: Object.fromEntries(properties), required } } };
}

/** The programs that users start, and the variables with which they start them. */
export function offeredPrograms(): Offers {
  const { bin } = JSON.parse(read('package.json')) as Readonly<Record<'bin', object>>;
  const services = readdirSync(join(packageRoot(), 'src', 'services')).filter((file) => file.endsWith('.ts'));
  const variables = read('docker-compose.yml').matchAll(/\$\{(\w+):-([^}]*)\}/g);
  return {
    known: {
      commands: Object.keys(bin),
      files: [
        ...(Object.values(bin) as string[]),
        ...services.map((file) => `dist/src/services/${file.replace('.ts', '.js')}`),
      ],
      'docker compose': [...new Set([...variables].map(([, name, value]) => `${name}=${value}`))],
    },
  };
}

/** The metrics and alerts. A new label would split the values that a rule compares, so labels stay as they are. */
export function offeredMonitoring(): Offers {
  const { registry, beforeQuotesAreRead, ...metrics } = createMetrics();
  const described = Object.values(metrics).map((metric: unknown): [string, string] => {
    const { name, labelNames } = metric as { readonly name: string; readonly labelNames: readonly string[] };
    const type = (metric as object).constructor.name.toLowerCase();
    return [name, [type, ...labelNames.toSorted()].join(' ')];
  });
  const alerts = alertRules().map(({ alert, labels }): [string, string] => [
    alert,
    `alert ${labels['severity']}`,
  ]);
  return { known: Object.fromEntries([...described, ...alerts]) };
}
