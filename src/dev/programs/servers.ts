import { java } from './java';
import { kafka } from './kafka';
import { postgres } from './postgres';
import type { Program } from './program';
import { temporal } from './temporal';

/** The programs of the servers whose address isn't set in the environment. */
export function serverPrograms(environment: NodeJS.ProcessEnv, database = postgres()): Program[] {
  const byVariable: Readonly<Record<string, readonly Program[]>> = {
    DATABASE_URL: [database],
    TEMPORAL_ADDRESS: [temporal],
    KAFKA_BROKERS: [java, kafka],
  };
  return Object.entries(byVariable).flatMap(([variable, programs]) =>
    environment[variable] ? [] : programs,
  );
}
