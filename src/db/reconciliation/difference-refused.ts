/** A decision about a difference is refused. Nothing was changed, and the message is meant for the operator. */
export class DifferenceRefusedError extends Error {
  override readonly name = 'DifferenceRefusedError';
  readonly kind: 'unknown' | 'impossible' | 'forbidden';

  constructor(kind: DifferenceRefusedError['kind'], message: string) {
    super(message);
    this.kind = kind;
  }
}
