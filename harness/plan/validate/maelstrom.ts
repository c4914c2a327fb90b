/** Validates the fields that apply only to Maelstrom nodes, and rejects those that do not apply to them. */
import { programFields } from '../system/fields/fields.ts';
import { ownProperty, inBackticks, type Diagnostic } from '../fields/diagnostic.ts';

/** The `system` fields that require `protocol: maelstrom`. */
const MAELSTROM_ONLY_FIELDS = ['protocol', 'topology'];
const MAELSTROM_FIELDS = [...MAELSTROM_ONLY_FIELDS, 'names', 'command', 'folder', 'env'];

export function checkMaelstrom(data: unknown): Diagnostic[] {
  const system = ownProperty(data, 'system');
  if (ownProperty(system, 'protocol') === undefined) {
    const hint = 'add `protocol: maelstrom` to the system, or remove this field';
    const only = (path: string[]): Diagnostic => ({
      path,
      at: 'name',
      hint,
      message: `${inBackticks(path.at(-1)!)} applies only to Maelstrom nodes`,
    });
    return [
      ...MAELSTROM_ONLY_FIELDS.filter((field) => ownProperty(system, field) !== undefined).map((field) =>
        only(['system', field]),
      ),
      ...(ownProperty(data, 'network') === undefined ? [] : [only(['network'])]),
    ];
  }
  if (ownProperty(system, 'command') === undefined) {
    const expected = 'the command that starts a node, such as `./node` or `python3 node.py`';
    return [{ path: ['system', 'command'], at: 'name', message: 'missing field `command`', expected }];
  }
  const names = ownProperty(system, 'names');
  const nodes = ownProperty(system, 'nodes');
  const foreign = [...Object.keys(programFields), 'bin'].filter(
    (field) => !MAELSTROM_FIELDS.includes(field) && ownProperty(system, field) !== undefined,
  );
  return [
    ...foreign.map((field): Diagnostic => {
      const message = `${inBackticks(field)} does not apply to Maelstrom nodes`;
      return { path: ['system', field], at: 'name', message, hint: 'remove this field' };
    }),
    ...(Array.isArray(names) && typeof nodes === 'number' && nodes !== names.length
      ? [
          {
            path: ['system', 'nodes'],
            at: 'value' as const,
            hint: 'remove this field',
            message: `there are ${names.length} names for ${nodes} nodes`,
          },
        ]
      : []),
  ];
}

/** Without `/proc`, nothing shows whether a node is still computing, so virtual time would run ahead of the nodes. */
export function checkLockstepPlatform(data: unknown): Diagnostic[] {
  if (process.platform === 'linux' || ownProperty(ownProperty(data, 'network'), 'lockstep') !== true)
    return [];
  const hint = 'run it without lockstep, or in a Linux virtual machine';
  return [{ path: ['network', 'lockstep'], at: 'name', message: 'lockstep needs Linux', hint }];
}
