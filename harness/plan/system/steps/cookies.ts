/** Applies the `Set-Cookie` headers of a response to the value of a `cookie` header (RFC 6265, section 5). */
import type { IncomingHttpHeaders } from 'node:http';
import { parseString, type Cookie } from 'set-cookie-parser';

/** Some servers and proxies join their cookies into one header. A comma in a cookie's value precedes the attributes, and one in a date no name. */
const NEXT_COOKIE = /(?<=;[^;]*),(?=\s*[^\s,;=]+=)|,(?= [^\s,;=]+=)/;

/** Splits the value of a `cookie` header into its `name=value` pairs. */
export const cookiePairsOf = (header: string): readonly string[] =>
  header
    .split(';')
    .map((pair) => pair.trim())
    .filter((pair) => pair !== '');

/**
 * Returns the value of a `cookie` header after a response, or undefined if there are no cookies to speak of. The plan decides which
 * requests get the value, so `Domain`, `Path` and `Secure` do not restrict it.
 */
export function cookiesAfter(earlier: readonly string[], headers: IncomingHttpHeaders): string | undefined {
  const received = [headers['set-cookie'] ?? []]
    .flat()
    .flatMap((line) => line.split(NEXT_COOKIE))
    .flatMap((line) => parseString(line, { decodeValues: false, silent: true }) ?? [])
    .map((cookie) => ({ ...cookie, name: cookie.name.trim(), value: cookie.value.trim() }));
  if (earlier.length + received.length === 0) return undefined;

  // A response may set a cookie for one path and delete its namesake for another.
  const latest = new Map(received.map((one) => [JSON.stringify([one.name, one.domain, one.path]), one]));
  // The server's clock may be simulated, or simply wrong.
  const now = Date.parse(headers.date ?? '') || Date.now();
  const live = [...latest.values()].filter((cookie) => isLive(cookie, now));

  const pairByName = new Map(earlier.map((pair) => [pair.slice(0, Math.max(0, pair.indexOf('='))), pair]));
  for (const { name } of received) if (!live.some((cookie) => cookie.name === name)) pairByName.delete(name);
  for (const { name, value } of live) pairByName.set(name, name === '' ? value : `${name}=${value}`);
  return [...pairByName.values()].join('; ');
}

const isLive = ({ maxAge, expires }: Cookie, now: number): boolean =>
  maxAge === undefined ? expires === undefined || expires.getTime() > now : maxAge > 0;
