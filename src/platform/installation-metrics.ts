import { sampled } from './metric-kinds';

export const INSTALLATION_METRICS = {
  foreignClients: sampled(
    'tekil_foreign_clients',
    "Clients of another installation in this one's consumer groups or on its task queue",
    'kind',
    'name',
    'other',
  ),
  certificateExpiry: sampled(
    'tekil_certificate_expiry_timestamp_seconds',
    'Unix time at which the certificate expires that the process has loaded for this setting',
    'setting',
  ),
} as const;
