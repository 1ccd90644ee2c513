import { sampled } from './metric-kinds';

/** The metrics of the probe. */
export const PROBE_METRICS = {
  probeFailing: sampled(
    'tekil_probe_failing',
    '1 while the probe fails for this cause, otherwise 0',
    'cause',
  ),
  blockingSession: sampled(
    'tekil_blocking_session',
    '1 while this session holds a lock that Tekil needs',
    'session',
  ),
  clockOffsetSeconds: sampled(
    'tekil_clock_offset_seconds',
    'How far the clock of a process is ahead of that of PostgreSQL',
    'process',
  ),
  databaseCertificateExpiry: sampled(
    'tekil_database_certificate_expiry_timestamp_seconds',
    'Unix time at which the certificate of PostgreSQL expires',
  ),
} as const;
