import { DECIMAL_SIGNS, type DecimalSign } from '../../contracts/statements';

/** How a spreadsheet writes a very large or small number. The rest of its digits is lost. */
const SHORTENED = /^-?\d\.\d{5}E(?:-\d\d|\+(?:0[6-9]|[1-9]\d))$/;
const EXPONENT = /^(-?)(\d+)(?:\.(\d+))?e([+-]?\d{1,2})$/i;
/** Thousands, or lakhs: `1,500,000` and `15,00,000`. */
const GROUPED = {
  '.': /^[1-9]\d{0,2}(?:,\d{2,3})*,\d{3}$/,
  ',': /^[1-9]\d{0,2}(?:\.\d{2,3})*\.\d{3}$/,
} as const;
/** Spaces and apostrophes are never decimal signs. */
const GROUPED_OTHERWISE = /^[1-9]\d{0,2}(?:([ '’])\d{3})(?:\1\d{3})*(?=$|[.,])/;

/** Removes what only looks different: full-width digits, special minus signs and spaces. */
function tidy(text: string): string {
  return text
    .replaceAll(/[\uFF01-\uFF5E]/g, (wide) => String.fromCharCode(wide.charCodeAt(0) - 0xfee0))
    .replaceAll(/[\u2212\u2013]/g, '-')
    .replaceAll(/\s+/g, ' ')
    .trim();
}

/** The sign and the digits of `-5`, `5-` and `(5)`; a number without a sign is positive. */
function splitSign(text: string): { readonly negative: boolean; readonly digits: string } {
  const [, minus, plain, trailing, inBrackets] =
    /^(?:([+-]?) ?([^()+-]*)|([^()+-]+)-|\(([^()+-]+)\))$/.exec(text) ?? [];
  const digits = (plain ?? trailing ?? inBrackets ?? '').replace(GROUPED_OTHERWISE, (group) =>
    group.replaceAll(/\D/g, ''),
  );
  return { negative: minus === '-' || trailing !== undefined || inBrackets !== undefined, digits };
}

/** The value of a number with each decimal sign that it can have. `1,500` can be a thousand or one and a half. */
export function readingsOfNumber(text: string): ReadonlyMap<DecimalSign, string> {
  return new Map(
    DECIMAL_SIGNS.flatMap((sign) => {
      const number = readNumber(text, sign);
      return number === undefined ? [] : [[sign, number] as const];
    }),
  );
}

/** Converts a written number to a plain decimal such as `-1500.25`. Returns undefined if it isn't one. */
export function readNumber(text: string, sign: DecimalSign): string | undefined {
  const written = tidy(text);
  const pointed = written.replace(sign, '.');
  if (EXPONENT.test(pointed)) return SHORTENED.test(pointed) ? undefined : withoutExponent(pointed);
  const { negative, digits } = splitSign(written);
  const place = digits.lastIndexOf(sign);
  const whole = place === -1 ? digits : digits.slice(0, place);
  const fraction = place === -1 ? '' : digits.slice(place + 1);
  if (!/^\d*$/.test(fraction) || !(/^\d*$/.test(whole) || GROUPED[sign].test(whole))) return undefined;
  if (whole + fraction === '') return undefined;
  return plain(negative, whole.replaceAll(/\D/g, ''), fraction);
}

function withoutExponent(text: string): string {
  const [, minus, whole = '', fraction = '', exponent] = EXPONENT.exec(text) ?? [];
  const shift = Number(exponent);
  const digits = `${'0'.repeat(Math.max(0, -shift))}${whole}${fraction}${'0'.repeat(Math.max(0, shift))}`;
  const point = Math.max(0, -shift) + whole.length + shift;
  return plain(minus === '-', digits.slice(0, point), digits.slice(point));
}

function plain(negative: boolean, whole: string, fraction: string): string {
  const places = fraction.replace(/0+$/, '');
  const number = `${whole.replace(/^0+(?=\d)/, '') || '0'}${places === '' ? '' : `.${places}`}`;
  return negative && number !== '0' ? `-${number}` : number;
}

/** True if a spreadsheet has taken an id for a number and dropped digits, as in `1.23457E+14`. */
export function isShortenedId(text: string): boolean {
  return /^\d(?:[.,]\d+)?E\+\d+$/i.test(text);
}
