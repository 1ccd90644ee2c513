import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { fromMaven } from './maven';
import type { Program } from './program';

const VERSION = '4.3.1';

/** The folder of Kafka's jar files. Its makers publish them for Maven; conda-forge has none. */
export const kafka: Program<string> = {
  name: 'Kafka',
  remedy:
    'set KAFKA_HOME to the folder of an installed Kafka 4, or set KAFKA_BROKERS to the address of a running server',
  sources: [
    { find: onMachine },
    fromMaven(`kafka-${VERSION}`, 44, [`org.apache.kafka:kafka_2.13:${VERSION}`]),
  ],
};

function onMachine(): string | undefined {
  const home = process.env['KAFKA_HOME'];
  if (home === undefined || home === '') return undefined;
  const folder = join(home, 'libs');
  return existsSync(folder) && readdirSync(folder).some((file) => file.startsWith('kafka_'))
    ? folder
    : undefined;
}
