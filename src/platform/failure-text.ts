/** Describes a failure. `fetch` gives its reason only as the cause, and a host with several addresses has one for each. */
export function failureText(error: unknown): string {
  if (error instanceof AggregateError) return error.errors.map(failureText).join('; ');
  if (error instanceof TypeError && error.cause !== undefined) return failureText(error.cause);
  return error instanceof Error ? error.message : String(error);
}
