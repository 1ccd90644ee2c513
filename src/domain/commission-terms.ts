/** The schedule and the instrument's terms at an order's acceptance. Its commission follows from these and its fills. */
export interface CommissionTerms {
  readonly perUnit: string;
  readonly percent: string;
  readonly minimum: string;
  readonly multiplier: string;
  readonly currency: string;
  readonly decimals: number;
}

/** An order or a command with the terms of its commission, unless it is free. */
export type Charged<T> = T & { readonly commission?: CommissionTerms | undefined };
