import pino, { type Logger } from 'pino';

export type { Logger };

let destination: pino.DestinationStream | undefined;

/** Sends the lines of all later loggers to standard error. */
export function logToStandardError(): void {
  destination = process.stderr;
}

/** Writes one JSON object a line to standard output. Secrets must not be logged; the fields below are a safety net. */
export function createLogger(service: string, level: string): Logger {
  return pino(
    {
      level,
      base: { service },
      timestamp: pino.stdTimeFunctions.isoTime,
      redact: {
        paths: ['req.headers.authorization', 'authorization', 'apiKey', 'databaseUrl'],
        censor: '[redacted]',
      },
    },
    destination,
  );
}

/** Logs nothing. For tests and commands. */
export function silentLogger(): Logger {
  return pino({ level: 'silent' });
}
