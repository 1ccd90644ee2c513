/** `tekil/venue-adapter`: everything that a venue adapter needs. */
export { checkAdapter, connectProbe, type AdapterCheckOptions, type DutyResult } from './adapter-check';
export { adapterDuties, type AdapterDuty, type AdapterProbe } from './adapter-duties';
export type { AdapterKafka } from './adapter-kafka';
export type { Report, VenueAdapterOptions } from './adapter-options';
export { NotSentError } from './command-sender';
export type { Backlog, NamedOrder, OrderHistory } from './journal';
export type { IdentifiedCommand } from './journal-commands';
export { openReplacements, orderStateOf } from './order-state';
export { readStoredMessages, type StoredMessage } from './stored-messages';
export {
  startVenueAdapter,
  type AdapterKit,
  type RecordingKit,
  type RunningAdapter,
  type StartedAdapter,
  type VenueAdapter,
} from './venue-adapter';
export type { VenueFee, VenueMovement, VenueReport } from './venue-report';
