/** Numbers that may be totals, in a field or in a text, and their changes. */
import type { Json } from '../../history/op.ts';

const DECIMAL = /^\s*-?\d{1,40}(\.\d+)?\s*$/;
const MAX_DECIMALS = 6;
/** A number that stands alone, unlike one in `#12`, `/12` or `12:30`. It is no duration. */
const AMOUNT_IN_TEXT =
  /(?<=^|[\s>($€£])-?\d+(?:,\d{3})*(?:\.\d+)?(?=$|[<)%€]|[.,]?\s(?!(?:ms|µs|s|secs?|(?:milli)?seconds?)\b))/g;

/** XML has only strings, and a database driver may return a sum as one. */
export const isAmount = (value: Json | undefined): value is number | string =>
  typeof value === 'number' || (typeof value === 'string' && DECIMAL.test(value));

export const NO_CHANGE = '+0';

export const isChange = (value: Json): value is string =>
  typeof value === 'string' && /^[+-][\d.]+$/.test(value);

/** Returns the change between two amounts, such as `+35`. It is exact for integers of any size. */
export function changeOf(value: Json | undefined, before: Json | undefined): string | undefined {
  if (!isAmount(value) || !isAmount(before)) return undefined;

  const texts = [value, before].map((amount) => String(amount).trim()) as [string, string];
  const decimals = Math.max(...texts.map((text) => text.split('.')[1]?.length ?? 0));
  const change = texts.every((text) => /^-?\d+$/.test(text))
    ? BigInt(texts[0]) - BigInt(texts[1])
    : Number((Number(value) - Number(before)).toFixed(Math.min(decimals || MAX_DECIMALS, MAX_DECIMALS)));
  return change < 0 ? String(change) : `+${change}`;
}

/** Is the same for two lines that differ only in their numbers. */
export const shapeOf = (line: string): string => line.replaceAll(/-?\d[\d,.]*/g, '0');

export const amountsIn = (line: string): readonly string[] =>
  (line.match(AMOUNT_IN_TEXT) ?? []).map((amount) => amount.replaceAll(',', ''));

/** A total that runs on from trial to trial is masked, so each amount that differs from `before` also gets its change: `98 {-2}`. */
export function withChanges(line: string, before: string | undefined): string {
  if (before === undefined) return line;

  const earlier = amountsIn(before);
  let nth = 0;
  return line.replace(AMOUNT_IN_TEXT, (amount) => {
    const change = changeOf(amount.replaceAll(',', ''), earlier[nth++]);
    return change === undefined || change === NO_CHANGE ? amount : `${amount} {${change}}`;
  });
}
