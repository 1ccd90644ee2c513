const ADVICE = 'it is safe to send the same request again';

/** The `detail` of `DATABASE_UNAVAILABLE`. */
export function outageDetail(reason: string | undefined): string {
  return reason === undefined ? ADVICE : `${reason}; ${ADVICE}`;
}

/** The inverse of `outageDetail`. */
export function reasonInDetail(detail: unknown): string | undefined {
  const ending = outageDetail('');
  return typeof detail === 'string' && detail.endsWith(ending) ? detail.slice(0, -ending.length) : undefined;
}
