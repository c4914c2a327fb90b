/** Determines the ports of a program that a plan describes. */
import { getOwnProperty } from '../../../history/json.ts';
import { programFields } from './fields/fields.ts';
import { dialectOf } from './sql-client.ts';

/** Matches a port after a host placeholder, as in `{host}:8080` or `{ip}:8080`. */
const PORT_AFTER_HOST = /\{(?:host|ip)\}:(\d{1,5})\b/g;
/** Matches the port in a request line, as in `GET :8080/status`. */
const PORT_IN_REQUEST = /^[A-Z]+ :(\d{1,5})\//;

/**
 * Returns the plan's `ports`, or else every port mentioned in its program fields, probes and client. `system` may be
 * parsed or raw.
 */
export function portsOf(system: unknown): readonly number[] {
  if (typeof system !== 'object' || system === null) return [];
  const { ports, ready, client, ...rest } = system as { readonly [field: string]: unknown };
  const listed = parsePortNumbers(ports);
  if (listed.length > 0) return listed;
  const described = Object.entries(rest).filter(([field]) => Object.hasOwn(programFields, field));
  const texts = [
    ...collectStrings([...described, ready]),
    ...collectStrings(client).filter((text) => PORT_IN_REQUEST.test(text)),
  ];
  const mentionedPorts = texts.flatMap((text) => [
    ...text.matchAll(PORT_AFTER_HOST),
    ...[PORT_IN_REQUEST.exec(text)].filter((found) => found !== null),
  ]);
  const configuredPorts = [
    getOwnProperty(client, 'port'),
    getOwnProperty(getOwnProperty(client, 'sentinels'), 'port'),
  ];
  const sqlPort = typeof configuredPorts[0] === 'number' ? undefined : dialectOf(client)?.login.port;
  const clientPorts = configuredPorts.flatMap((port) =>
    typeof port === 'object' ? Object.values(port ?? {}) : port,
  );
  const asked = [
    ...probedPorts([...described, ready]),
    getOwnProperty(client, 'http'),
    ...clientPorts,
    sqlPort,
  ];
  return [...new Set([...parsePortNumbers(asked), ...mentionedPorts.map(([, port]) => Number(port))])];
}

function parsePortNumbers(values: unknown): readonly number[] {
  if (!Array.isArray(values)) return [];
  const numbers = values.map((value) => Number(String(value).replace(/^:/, '')));
  return numbers.filter((number) => Number.isInteger(number) && number > 0 && number < 65_536);
}

function probedPorts(value: unknown): readonly unknown[] {
  if (typeof value !== 'object' || value === null) return [];
  return Object.entries(value).flatMap(([field, inner]) => (field === 'port' ? [inner] : probedPorts(inner)));
}

function collectStrings(value: unknown): readonly string[] {
  if (typeof value === 'string') return [value];
  return typeof value === 'object' && value !== null ? Object.values(value).flatMap(collectStrings) : [];
}
