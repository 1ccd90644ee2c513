/** The parts of Alpaca's answers that the imitation needs. requests.outside compares them with the recordings. */

export const WRONG_KEYS = {
  status: 401,
  body: { code: 40_110_000, message: 'access key verification failed' },
};
export const NO_MONEY = { status: 403, body: { code: 40_310_000, message: 'insufficient buying power' } };
export const NOT_FOUND = { status: 404, body: { code: 40_410_000, message: 'order not found' } };

export const ASSET = { status: 'active', tradable: true };
export const NEW_ORDER: object = {
  status: 'new',
  filled_qty: '0',
  canceled_at: null,
  expired_at: null,
  failed_at: null,
};
