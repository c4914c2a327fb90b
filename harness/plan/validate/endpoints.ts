/** Validates the fields that tell a built-in client where its servers listen and how to log in. */
import { SETTING_REFERENCE_PATTERN } from '../system/compose/login.ts';
import type { SystemEntry } from '../fields/catalogue.ts';
import {
  ownProperty,
  inBackticks,
  unknownNameDiagnostic,
  type Diagnostic,
  type Path,
} from '../fields/diagnostic.ts';
import { definesClient } from '../system/fields/fields.ts';
import { rawTopology } from '../node-names.ts';
import { isMapping } from '../paths.ts';
import { mappingEntries } from '../placeholders.ts';

const CLIENT_FIELD_PATH = ['system', 'client'];

export function checkEndpoints(system: unknown, systemEntry: SystemEntry): Diagnostic[] {
  const { nodes = [], kinds = {} } = rawTopology(system, systemEntry) ?? {};
  const client = ownProperty(system, 'client');
  const sentinels = ownProperty(client, 'sentinels');
  const isComposed = ownProperty(system, 'compose') !== undefined;
  const places = [...new Set([...Object.keys(kinds), ...nodes])];
  const checkPorts = (path: Path, ports: unknown): Diagnostic[] =>
    mappingEntries(isMapping(ports) ? ports : {})
      .filter(([name]) => !places.includes(name))
      .map(([name]) => ({
        ...unknownNameDiagnostic([...path, name], 'node or kind', name, places),
        at: 'name',
      }));
  const refuse = (isWrong: boolean, path: Path, message: string): Diagnostic[] =>
    isWrong ? [{ path, at: 'name', message }] : [];
  const services = [ownProperty(sentinels, 'services') ?? []].flat().map(String);
  const isBuiltIn = !definesClient(client) && ownProperty(client, 'sql') === undefined;
  return [
    ...checkPorts([...CLIENT_FIELD_PATH, 'port'], ownProperty(client, 'port')),
    ...checkPorts([...CLIENT_FIELD_PATH, 'sentinels', 'port'], ownProperty(sentinels, 'port')),
    ...refuse(
      ownProperty(client, 'port') !== undefined &&
        isBuiltIn &&
        !systemEntry.attach?.ports &&
        systemEntry.dialect === undefined,
      [...CLIENT_FIELD_PATH, 'port'],
      "this system's client has no configurable port",
    ),
    ...refuse(
      sentinels !== undefined && !(isBuiltIn && ownProperty(system, 'name') === 'redis-sentinel'),
      [...CLIENT_FIELD_PATH, 'sentinels'],
      '`sentinels` applies only to the client of system `redis-sentinel`',
    ),
    ...refuse(
      services.length > 0 && !isComposed,
      [...CLIENT_FIELD_PATH, 'sentinels', 'services'],
      '`services` applies only to a compose file',
    ),
    ...services
      .filter((name) => isComposed && !Object.hasOwn(kinds, name))
      .map((name) =>
        unknownNameDiagnostic(
          [...CLIENT_FIELD_PATH, 'sentinels', 'services'],
          'service',
          name,
          Object.keys(kinds),
        ),
      ),
    ...mappingEntries(ownProperty(system, 'login')).flatMap(([field, text]) =>
      refuse(
        !isComposed && SETTING_REFERENCE_PATTERN.test(String(text)),
        ['system', 'login', field],
        `${inBackticks(String(text))} names a setting of a service, but the plan has no \`compose\``,
      ),
    ),
  ];
}
