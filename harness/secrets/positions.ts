/** Finds the credentials in a text by where they stand: in a URL, in a form, or after their name. */
import { isSecretName, isSecretNumber, mayMarkSecret } from './names.ts';

export type Range = readonly [from: number, to: number];

/** A quote may be escaped, as JSON is in an attribute or a string. */
const QUOTE = String.raw`(?:\\?["']|&quot;|&#0?3[49];)`;
/** A name, and the value that begins where it ends. Values may contain further pairs, so they are matched apart. */
const PAIRS: readonly (readonly [name: RegExp, value: RegExp])[] = [
  [
    new RegExp(String.raw`(?<![\w-]|//)([\w-]+)(?:\]|%5D)*${QUOTE}?\s*[=:]\s*${QUOTE}?`, 'gi'),
    /(?:[^\s"'<>&;,\\]|\\(?!["']))+/y,
  ],
  // A parameter of a URL that is itself the value of a parameter.
  [/(?<=%3F|%26|%23)([\w-]+)%3D/gi, /(?:(?!%26|%23)[^\s"'<>&;,#])+/y],
  // An element of XML.
  [/<(?:[\w-]+:)?([\w-]+)(?:\s[^<>]*)?>\s*/g, /[^\s<>]+(?=\s*<\/)/y],
  // A segment that is too long for an ordinary ID, as in `/password-reset/UUID`.
  [/(?<=\/)([\w-]+)\//g, /(?=[\w-]*\d)[\w-]{16,}/y],
];
/** Every position has one of these characters. */
const MARK = /[=:%</]/;
const BEFORE_PARAMETER = /([?&#;]|%3F|%26|%23)$/i;
/** People do not escape a password, so it ends only at an `@` that a host follows. After a port, an `@` is in the path or the query. */
const URL_PASSWORD =
  /:(?:\\?\/){2}[^\s:/@"'<>[]*:(?!(?:\d+|\$?\{\w+\})\\?[/?#])((?:(?!:\/\/)[^\s"<>]){1,500}?)@(?![^\s/?#"'<>,;]*@)/dg;
const HIDDEN_FIELD = /^<meta\s|\stype\s*=\s*["']?hidden\b/i;
/** What stands for a secret already: a mark of the filter, a reference, or a placeholder. */
const STAND_IN = /\*\*\*|\(hidden\)|__hidden\.|^(\$\{[\w.:-]+\}|\$[A-Z_]+|\{\{?[a-z][\w.]*\}?\}|%s)$/;
const TAG = /<[\w:-]+\s(?:[^<>"']|"[^"]*"|'[^']*')*>/g;
const ATTRIBUTE = /(?<=\s)([\w:-]+)\s*=\s*(?:"([^"]*)"|'([^']*)'|([^\s"'>]+))/dg;
const NAMING_ATTRIBUTE = /^(name|id|key|property|http-equiv|type)$/i;
/** A shorter value may be an ID, which other texts contain by chance. */
const MIN_LENGTH = 6;

/** Returns ranges in ascending order that do not overlap. */
export function findSecretsByPosition(text: string): readonly Range[] {
  // A long reply has thousands of short texts.
  if (!MARK.test(text)) return [];
  const found = [...inUrls(text), ...inTags(text)];
  for (const [name, value] of PAIRS) for (const range of inPairs(text, name, value)) found.push(range);
  return merged(found);
}

/** Like `findSecretsByPosition`, for the positions that leave no doubt in any text: a URL's password, and a page's hidden token. */
export function findCertainSecrets(text: string): readonly Range[] {
  const found = [...inUrls(text), ...inTags(text, HIDDEN_FIELD)];
  return merged(found.filter((range) => !STAND_IN.test(text.slice(...range))));
}

export function replaceRanges(
  text: string,
  ranges: readonly Range[],
  replace: (part: string) => string,
): string {
  let shown = '';
  let end = 0;
  for (const [from, to] of ranges) {
    shown += text.slice(end, from) + replace(text.slice(from, to));
    end = to;
  }
  return shown + text.slice(end);
}

function inUrls(text: string): readonly Range[] {
  return text.includes('@') ? [...text.matchAll(URL_PASSWORD)].map(({ indices }) => indices![1]!) : [];
}

function merged(found: Range[]): readonly Range[] {
  const ranges: Range[] = [];
  for (const range of found.sort((a, b) => a[0] - b[0] || b[1] - a[1])) {
    const last = ranges.at(-1);
    if (last === undefined || range[0] >= last[1]) ranges.push(range);
    else ranges[ranges.length - 1] = [last[0], Math.max(last[1], range[1])];
  }
  return ranges;
}

function inPairs(text: string, namePattern: RegExp, valuePattern: RegExp): readonly Range[] {
  const ranges: Range[] = [];
  // Unlike `exec`, `matchAll` would copy the pattern for each text.
  for (let match; (match = namePattern.exec(text));) {
    const { 0: start, 1: name = '', index } = match;
    if (!mayMarkSecret(name)) continue;

    const isCode = name === 'code' && BEFORE_PARAMETER.test(text.slice(Math.max(0, index - 3), index));
    const mayBeSecret = isCode || isSecretName(name) || isSecretNumber([name], '0'.repeat(MIN_LENGTH));
    if (!mayBeSecret || index < (ranges.at(-1)?.[1] ?? 0)) continue;

    const from = (valuePattern.lastIndex = index + start.length);
    const [value = ''] = valuePattern.exec(text) ?? [];
    if (isCode ? isOAuthCode(value) : isSecretPair(name, value)) ranges.push([from, from + value.length]);
  }
  return ranges;
}

const isSecretPair = (name: string, value: string): boolean =>
  (value.length >= MIN_LENGTH && isSecretName(name)) ||
  (/^\d+$/.test(value) && isSecretNumber([name], value));

/** A `code` may also name a country or an error. */
const isOAuthCode = (value: string): boolean =>
  value.length >= MIN_LENGTH && /\d|[a-z][A-Z].*[a-z][A-Z]/.test(value);

/** The attributes of a field such as `<input name="csrf" value="…">` may have any order. */
function inTags(text: string, kind = /^/): readonly Range[] {
  if (!text.includes('<')) return [];
  return [...text.matchAll(TAG)].flatMap(({ 0: tag, index }) => {
    if (!/\s(value|content)\s*=/i.test(tag) || !kind.test(tag)) return [];
    const attributes = [...tag.matchAll(ATTRIBUTE)].map((match) => {
      const group = [2, 3, 4].find((one) => match[one] !== undefined)!;
      return { name: match[1]!, value: match[group]!, range: match.indices![group]! };
    });
    // The value of a button is its label.
    if (attributes.some(({ name, value }) => /^type$/i.test(name) && /^(submit|button|reset)$/i.test(value)))
      return [];

    // Of a name such as `user[password]`, the last part counts.
    const labels = attributes
      .filter(({ name }) => NAMING_ATTRIBUTE.test(name))
      .flatMap(({ value }) => [value, value.match(/[\w-]+/g)?.at(-1) ?? '']);
    return attributes
      .filter(
        ({ name, value }) =>
          /^(value|content)$/i.test(name) && labels.some((one) => isSecretPair(one, value)),
      )
      .map(({ range: [from, to] }): Range => [index + from, index + to]);
  });
}
