import type { Schemas } from '../../client/tekil';

/** The bodies of the operators' API. */
export type { Schemas };
export type Order = Schemas['Order'];
