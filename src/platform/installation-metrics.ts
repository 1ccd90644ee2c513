import { sampled } from './metric-kinds';

export const INSTALLATION_METRICS = {
  foreignClients: sampled(
    'tekil_foreign_clients',
    "Clients of another installation in this one's consumer groups or on its task queue",
    'kind',
    'name',
    'other',
  ),
} as const;
