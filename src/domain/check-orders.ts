/** The orders that `tekil adapter-check` sends straight to a venue adapter. Tekil itself doesn't have them. */

const CHECK_ORDER_ID = /^tekil-check-[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}$/;

export function checkOrderId(uuid: string): string {
  return `tekil-check-${uuid}`;
}

export function isCheckOrderId(clientOrderId: string): boolean {
  return CHECK_ORDER_ID.test(clientOrderId);
}
