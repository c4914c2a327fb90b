/** Validates the kinds that are built-in servers, and refuses the mixtures with them that cannot work. */
import { inBackticks, ownProperty, type Diagnostic, type Path } from '../fields/diagnostic.ts';
import { mappingEntries } from '../placeholders.ts';
import { describesProgram } from '../system/fields/fields.ts';
import { dependencyKindsOf, dependencyOf } from '../system/service.ts';
import { listClientSteps } from './steps.ts';

const SERVER_DEFINED_FIELDS = ['command', 'processes', 'image', 'data', 'names', 'status', 'after', 'cwd'];
/** With these, the nodes are not local programs on a network of their own. */
const CONFLICTING_FIELDS = ['compose', 'image', 'at', 'machines', 'protocol'];

const refuse = (isWrong: boolean, path: Path, message: string, hint: string): Diagnostic[] =>
  isWrong ? [{ path: ['system', ...path], at: 'name', message, hint }] : [];

export function checkDependencies(data: unknown): Diagnostic[] {
  const system = ownProperty(data, 'system');
  const kinds = ownProperty(system, 'kinds');
  const names = dependencyKindsOf(system);
  if (names.length === 0) return checkUnstartedServer(system, ownProperty(data, 'name'));
  const client = ownProperty(system, 'client');
  return [
    ...refuse(
      names.length === mappingEntries(kinds).length || !describesProgram(system),
      ['kinds'],
      'a built-in server is a dependency of your own program, and the plan has none',
      'add a kind with a `command`, or test the server itself with `system.name` and no kinds',
    ),
    ...CONFLICTING_FIELDS.flatMap((field) =>
      refuse(
        ownProperty(system, field) !== undefined,
        [field],
        `${inBackticks(field)} cannot be combined with the built-in server ${inBackticks(names[0]!)}`,
        'start the server in the same way as the other nodes',
      ),
    ),
    ...refuse(
      ownProperty(client, 'http') !== undefined &&
        names.some((name) => [ownProperty(client, 'to')].flat().includes(name)),
      ['client', 'to'],
      'a built-in server does not answer HTTP requests',
      'name the kind of your service',
    ),
    ...listClientSteps(client).flatMap(([path, step]) =>
      refuse(
        names.some((name) => [ownProperty(step, 'to')].flat().includes(name)),
        [...path.slice(1), 'to'],
        'a built-in server does not answer HTTP requests',
        'name a kind of your own, or query the server in a rule',
      ),
    ),
    ...names.flatMap((name) =>
      mappingEntries(ownProperty(kinds, name)).flatMap(([field, value]) =>
        refuse(
          SERVER_DEFINED_FIELDS.includes(field) || (field === 'nodes' && value !== 1),
          ['kinds', name, field],
          field === 'nodes'
            ? 'a built-in server is one node'
            : `a built-in server takes no ${inBackticks(field)}`,
          'remove this field, or replace `name` with your own `command`',
        ),
      ),
    ),
  ];
}

/** Refuses a `cwd` that could not take effect, because the node's command is not a program of the plan on this machine. */
export function checkWorkingDirectories(system: unknown): Diagnostic[] {
  const kinds = mappingEntries(ownProperty(system, 'kinds')).map(
    ([name, kind]) => [['kinds', name], kind] as const,
  );
  return [[[], system] as const, ...kinds].flatMap(([path, part]) => {
    if (ownProperty(part, 'cwd') === undefined) return [];
    const conflict = ['compose', 'image', 'machines'].find(
      (field) => (ownProperty(part, field) ?? ownProperty(system, field)) !== undefined,
    );
    return refuse(
      conflict !== undefined || !describesProgram(system),
      [...path, 'cwd'],
      conflict === undefined
        ? '`cwd` applies only to a `command` of the plan'
        : `\`cwd\` cannot be combined with ${inBackticks(conflict)}`,
      'remove this field',
    );
  });
}

/** Beside commands, `system.name` is only a label. A stored plan has its own name there. */
function checkUnstartedServer(system: unknown, planName: unknown): Diagnostic[] {
  const [server] = dependencyOf(system)?.needs ?? [];
  const name = String(ownProperty(system, 'name'));
  const kinds = mappingEntries(ownProperty(system, 'kinds')).map(([, kind]) => kind);
  if (
    server === undefined ||
    !describesProgram(system) ||
    [name, `${name}-shrunk`].includes(String(planName))
  )
    return [];
  const commands = [system, ...kinds].flatMap((part) =>
    ['command', 'processes'].map((field) => ownProperty(part, field)),
  );
  const executable = new RegExp(`["/ ](${[server.name, ...(server.aliases ?? [])].join('|')})[" ]`);
  // A script or an image may start the server. Other kinds then wait for it.
  const mayStartServer =
    executable.test(JSON.stringify(commands)) ||
    kinds.some((kind) => (ownProperty(kind, 'after') ?? ownProperty(kind, 'image')) !== undefined);
  return refuse(
    kinds.length > 0 && !mayStartServer && ownProperty(ownProperty(system, 'client'), 'http') !== undefined,
    ['name'],
    `beside kinds with their own commands, \`name\` does not start ${name}`,
    `remove it, and add the kind \`db: { name: ${name} }\``,
  );
}
