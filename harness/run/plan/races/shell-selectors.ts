/** Turns the selectors of `take` into commands of a POSIX shell, each of which prints its value as JSON. */
import { parseSelector } from '../../../plan/system/steps/selector.ts';
import { LOCATION_HEADERS } from '../../../plan/system/steps/take.ts';
import { quote, UnsupportedInScript } from './shell-templates.ts';

/** Prints the cookies `$2` as they are after the headers in the file `$1`. */
const COOKIES_OF = String.raw`cookies_of() {
  jq -Rs --arg earlier "$2" '
    def headers(name): match("(?im)^" + name + ": *([^\\r\\n]*)"; "g").captures[0].string;
    def instant: capture("(?<d>\\d+)[ -](?<m>[A-Z][a-z]{2})[ -](?<y>\\d+) (?<t>[\\d:]+)") | .m as $m
      | [(.y | tonumber | if . < 70 then . + 2000 elif . < 100 then . + 1900 else . end),
         ("JanFebMarAprMayJunJulAugSepOctNovDec" | index($m)), (.d | tonumber), .t];
    def cookie: split(";")[0] | sub("^ +"; "") | {name: split("=")[0], pair: .};
    [(headers("date"), (now | strftime("%d %b %Y %T"))) | instant][0] as $now
    | [headers("set-cookie") | cookie + {isLive: ([
        (capture("(?i); *max-age *= *(?<age>-?\\d+)").age | tonumber > 0),
        (capture("(?i); *expires *=(?<date>[^;]*)").date | instant > $now), true][0])}] as $received
    | reduce (($earlier | split(";")[] | cookie), ($received[] | select(.isLive))) as $c ({}; .[$c.name] = $c.pair)
    | delpaths(($received | map([.name])) - ($received | map(select(.isLive) | [.name])))
    | [.[]] | join("; ")' "$1"
}`;

/** Reads a JSON string, and replaces its common entities if the headers in the file `$1` are those of a page. */
const WITHOUT_ENTITIES = String.raw`without_entities() {
  grep -qi '^content-type:.*html' "$1" || { cat; return; }
  jq 'gsub("&(?<name>#[0-9]+|#[xX][0-9a-fA-F]+|amp|lt|gt|quot|apos);"; .name | ascii_downcase
    | {amp: "&", lt: "<", gt: ">", quot: "\"", apos: "\u0027"}[.] // ([
      if .[1:2] == "x" then reduce (.[2:] | explode[]) as $c (0; . * 16 + $c - (if $c > 57 then 87 else 48 end))
      else .[1:] | tonumber end] | implode))'
}`;

export function isLocation(selector: string): boolean {
  const { source } = parseSelector(selector)!;
  return source.kind === 'header' && LOCATION_HEADERS.includes(source.name);
}

/**
 * `file` has the body, and `FILE.headers` the headers. `earlierCookies` is a word with the cookies to keep. The shell functions that
 * the command calls are added to `functions`.
 */
export function takeCommand(
  selector: string,
  file: string,
  earlierCookies: string,
  functions: Set<string>,
): string {
  const { source, filters } = parseSelector(selector)!;
  const body = `"${file}"`;
  const headers = `"${file}.headers"`;
  if (filters !== '') throw new UnsupportedInScript();

  switch (source.kind) {
    case 'text':
      return `jq -Rs . ${body}`;
    case 'json':
      return `jq -c ${quote(jqPath(source.path))} ${body}`;
    case 'header':
      return `jq -Rs ${quote(`[match("(?im)^${source.name}: *([^\\r\\n]*)"; "g").captures[0].string][0]`)} ${headers}`;
    case 'cookies':
      functions.add(COOKIES_OF);
      return `cookies_of ${headers} ${earlierCookies}`;
    case 'pattern': {
      functions.add(WITHOUT_ENTITIES);
      const filter = `match(${JSON.stringify(source.pattern)}) | .captures[0].string // .string`;
      return `jq -Rs ${quote(filter)} ${body} 2>/dev/null | without_entities ${headers}`;
    }
  }
}

function jqPath(path: string): string {
  const steps = path.match(/\[[^\]]+\]|[^.[\]]+/g) ?? [];
  if (/\{\w+\}/.test(path) || steps.some((step) => /^\[(?!\d+\])|^\*$/.test(step)))
    throw new UnsupportedInScript();
  return `.${steps.map((step) => (/^\[?\d+\]?$/.test(step) ? `[${step.replaceAll(/\D/g, '')}]` : `[${JSON.stringify(step)}]`)).join('')}`;
}
