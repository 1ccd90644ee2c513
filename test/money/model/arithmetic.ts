/** The model counts money in whole thousandths, and shares no arithmetic with Tekil. */
export const textOf = (thousandths: number): string => String(thousandths / 1_000);

export function toCents(thousandths: number): number {
  const below = Math.floor(thousandths / 10);
  const rest = thousandths - below * 10;
  return 10 * (rest > 5 || (rest === 5 && below % 2 !== 0) ? below + 1 : below);
}

export const sum = (numbers: readonly number[]): number => numbers.reduce((total, each) => total + each, 0);
