import pino, { type Logger } from 'pino';
import { LogOutput } from './log-output';
import { traceLogFields } from './tracing';

export type { Logger };

let destination: pino.DestinationStream | undefined;
let standardOutput: LogOutput | undefined;

function openStandardOutput(): pino.DestinationStream {
  // A supervisor such as pm2 may collect the output by replacing this method.
  if (Object.hasOwn(process.stdout, 'write')) return process.stdout;
  if (standardOutput === undefined) process.on('exit', () => standardOutput?.flushSync());
  standardOutput ??= new LogOutput(1);
  return standardOutput;
}

/** The number of lines that this process could not write. */
export function countDroppedLines(): number {
  return standardOutput?.droppedLines ?? 0;
}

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
      mixin: traceLogFields,
      timestamp: pino.stdTimeFunctions.isoTime,
      redact: {
        paths: ['req.headers.authorization', 'authorization', 'apiKey', 'databaseUrl'],
        censor: '[redacted]',
      },
    },
    destination ?? openStandardOutput(),
  );
}

/** Logs nothing. For tests and commands. */
export function silentLogger(): Logger {
  return pino({ level: 'silent' });
}
