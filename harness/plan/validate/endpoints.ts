/** Validates the fields that tell a built-in client where its servers listen and how to log in. */
import { SERVICE_SETTING } from '../../compose/login.ts';
import type { SystemEntry } from '../../fields/catalogue.ts';
import { own, quoted, unknownWord, type Diagnostic, type Path } from '../../fields/diagnostic.ts';
import { definesClient } from '../../programs/fields.ts';
import { rawTopology } from '../node-names.ts';
import { isMapping } from '../paths.ts';
import { entriesOf } from '../placeholders.ts';

const CLIENT = ['system', 'client'];

export function checkEndpoints(system: unknown, known: SystemEntry): Diagnostic[] {
  const { nodes = [], kinds = {} } = rawTopology(system, known) ?? {};
  const client = own(system, 'client');
  const sentinels = own(client, 'sentinels');
  const isComposed = own(system, 'compose') !== undefined;
  const places = [...new Set([...Object.keys(kinds), ...nodes])];
  const checkPorts = (path: Path, ports: unknown): Diagnostic[] =>
    entriesOf(isMapping(ports) ? ports : {})
      .filter(([name]) => !places.includes(name))
      .map(([name]) => ({ ...unknownWord([...path, name], 'node or kind', name, places), at: 'name' }));
  const refuse = (isWrong: boolean, path: Path, message: string): Diagnostic[] =>
    isWrong ? [{ path, at: 'name', message }] : [];
  const services = [own(sentinels, 'services') ?? []].flat().map(String);
  const isBuiltIn = !definesClient(client) && own(client, 'sql') === undefined;
  return [
    ...checkPorts([...CLIENT, 'port'], own(client, 'port')),
    ...checkPorts([...CLIENT, 'sentinels', 'port'], own(sentinels, 'port')),
    ...refuse(
      own(client, 'port') !== undefined && isBuiltIn && !known.attach?.ports && known.dialect === undefined,
      [...CLIENT, 'port'],
      "this system's client has no configurable port",
    ),
    ...refuse(
      sentinels !== undefined && !(isBuiltIn && own(system, 'name') === 'redis-sentinel'),
      [...CLIENT, 'sentinels'],
      '`sentinels` applies only to the client of system `redis-sentinel`',
    ),
    ...refuse(
      services.length > 0 && !isComposed,
      [...CLIENT, 'sentinels', 'services'],
      '`services` applies only to a compose file',
    ),
    ...services
      .filter((name) => isComposed && !Object.hasOwn(kinds, name))
      .map((name) => unknownWord([...CLIENT, 'sentinels', 'services'], 'service', name, Object.keys(kinds))),
    ...entriesOf(own(system, 'login')).flatMap(([field, text]) =>
      refuse(
        !isComposed && SERVICE_SETTING.test(String(text)),
        ['system', 'login', field],
        `${quoted(String(text))} names a setting of a service, but the plan has no \`compose\``,
      ),
    ),
  ];
}
