/** A row of `symbol_price`. Decimals are text, and null if the symbol has no price at all. */
export interface SymbolPrice {
  /** Null unless it is good. */
  readonly price: string | null;
  readonly lastPrice: string | null;
  readonly low: string | null;
  readonly high: string | null;
  readonly lowMid: string | null;
  readonly highMid: string | null;
  readonly bid: string | null;
  readonly ask: string | null;
  readonly isDoubtful: boolean;
  /** The share by which a doubtful price may have moved. */
  readonly drift: string | null;
  /** It is doubtful for another reason than its age. */
  readonly isSuspect?: true;
  readonly recentLow?: string;
  readonly recentHigh?: string;
  /** Without it, an account's later fills don't count. */
  readonly readAt?: string;
  readonly isKept?: true;
  readonly wideSpread?: string;
}

/** A result of `price_snapshot`. `value_account` takes it in the place of the stored prices. */
export type PriceSnapshot = Readonly<Record<string, SymbolPrice>>;
