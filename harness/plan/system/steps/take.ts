/** Takes values from an answer for later requests. They hold all the state of a client, such as its cookies. */
import { decodeHTMLAttribute } from 'entities/decode';
import { tryParseJson } from '../../../../history/json.ts';
import type { Json } from '../../../../systems/contract.ts';
import type { TemplateVars } from '../template-vars.ts';
import { cookiePairsOf, cookiesAfter } from './cookies.ts';
import { applyFilters } from './filters.ts';
import { resolvedNameOf, resolveTarget } from './request.ts';
import { matchesOf, parseSelector, select, type Answer, type Selector } from './selector.ts';

/** The headers whose URL is relative to that of the request (RFC 9110, sections 8.7 and 10.2.2). */
export const LOCATION_HEADERS = ['location', 'content-location'];

/** Returns the values of a step's `take`. Throws if the answer lacks one. */
export function takeValues(
  take: { readonly [name: string]: string } | undefined,
  answer: Answer,
  vars: TemplateVars,
): TemplateVars {
  return Object.fromEntries(
    Object.entries(take ?? {}).flatMap(([name, selector]) => {
      const taken = takeValue(name, selector, answer, vars);
      if (taken === undefined) throw new Error(`the response has no ${selector}: ${answer.body}`);
      return Object.entries(taken);
    }),
  );
}

/** Returns the value under its name, and for a relative location also its target. Returns undefined if the answer lacks it. */
export function takeValue(
  name: string,
  selector: string,
  answer: Answer,
  vars: TemplateVars,
): TemplateVars | undefined {
  const parsed = parseSelector(selector)!;
  const { source, filters } = parsed;
  const value =
    source.kind === 'cookies'
      ? applyFilters(cookiesAfter(cookiesSent(vars[name], answer), answer.headers ?? {}), filters)
      : source.kind === 'pattern' && isHtml(answer)
        ? applyFilters(textInPage(source, answer.body, vars), filters)
        : select(selector, answer, vars);
  if (value === undefined) return undefined;

  // The value itself stays as it came, because a plan may also use it as an ID.
  const target = targetOfLocation(parsed, value, answer);
  const resolved = resolvedNameOf(name);
  return { [name]: value, ...((target !== null || resolved in vars) && { [resolved]: target }) };
}

/** A request that does not send the cookies of a name begins a new session, as another browser would. */
function cookiesSent(earlier: Json | undefined, { request }: Answer): readonly string[] {
  const sent = Object.entries(request?.headers ?? {}).flatMap(([name, value]) =>
    name.toLowerCase() === 'cookie' ? cookiePairsOf(String(value)) : [],
  );
  return typeof earlier === 'string' ? cookiePairsOf(earlier).filter((pair) => sent.includes(pair)) : [];
}

/** Many servers declare any text to be HTML, even JSON. */
function isHtml({ body, headers }: Answer): boolean {
  if (headers === undefined) return false;
  const type = headers['content-type'];
  if (type === undefined) return /^\s*<(?!\?xml)/.test(body);
  return /html/i.test(type) && body.includes('<') && tryParseJson(body) === undefined;
}

function textInPage(
  { pattern, isGlobal }: Extract<Selector['source'], { kind: 'pattern' }>,
  page: string,
  vars: TemplateVars,
): Json | undefined {
  // HTML has no entities in a script.
  const scripts = [...page.matchAll(/(<script\b[^>]*>)(.*?)<\/script/dgis)].map(
    ({ indices }) => indices![2]!,
  );
  const texts = matchesOf(pattern, page, vars).map(({ text, start }) =>
    scripts.some(([from, to]) => from <= start && start < to) ? text : decodeHTMLAttribute(text),
  );
  return isGlobal ? texts : texts[0];
}

/** Returns null if the value needs no request to be understood. */
function targetOfLocation({ source }: Selector, value: Json, { request }: Answer): string | null {
  const isLocation = source.kind === 'header' && LOCATION_HEADERS.includes(source.name);
  if (!isLocation || typeof value !== 'string' || request === undefined) return null;

  // A header has one character for each byte.
  const url = value.replaceAll(/[\x80-\xff]/g, (byte) => `%${byte.charCodeAt(0).toString(16).toUpperCase()}`);
  if (!URL.canParse(url, 'http://localhost')) return null;
  // Many services leave out the first slash of a path, and none means `/api/api/items/7`.
  const lacksSlash = /^[^/?#]+\//.test(url) && request.path.startsWith(`/${url.split('/', 1)[0]}/`);
  const target = resolveTarget(url, lacksSlash ? '/' : request.path);
  return target === resolveTarget(value) ? null : target;
}
