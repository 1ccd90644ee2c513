import { KINDS, type Kind } from '../../domain/order-groups/kinds';

/** True if the kind of a stored request has this property, as SQL. */
export function isOfKindThat(
  request: string,
  property: 'isOneSided' | 'repeatsLostOrders' | 'hasExits',
): string {
  const fields = Object.values<Kind>(KINDS).flatMap((kind) => (kind[property] ? kind.fields : []));
  return `${request} ?| '{${fields.join()}}'::text[]`;
}
