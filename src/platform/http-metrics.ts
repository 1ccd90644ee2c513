import { histogram, sampled } from './metric-kinds';

/** The metrics of the API's requests and streams. */
export const HTTP_METRICS = {
  httpRequestSeconds: histogram(
    'tekil_http_request_seconds',
    'Duration of HTTP requests',
    'route',
    'method',
    'status',
  ),
  openStreams: sampled('tekil_open_streams', 'Streams that count against the limit of the process', 'kind'),
} as const;
