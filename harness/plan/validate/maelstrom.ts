/** Validates the fields that apply only to Maelstrom nodes, and rejects those that do not apply to them. */
import { programFields } from '../../programs/fields.ts';
import { own, quoted, type Diagnostic } from '../../fields/diagnostic.ts';

/** The `system` fields that require `protocol: maelstrom`. */
const ITS_OWN = ['protocol', 'topology'];
const ITS = [...ITS_OWN, 'names', 'command', 'folder', 'env'];

export function checkMaelstrom(data: unknown): Diagnostic[] {
  const system = own(data, 'system');
  if (own(system, 'protocol') === undefined) {
    const hint = 'add `protocol: maelstrom` to the system, or remove this field';
    const only = (path: string[]): Diagnostic => ({
      path,
      at: 'name',
      hint,
      message: `${quoted(path.at(-1)!)} applies only to Maelstrom nodes`,
    });
    return [
      ...ITS_OWN.filter((field) => own(system, field) !== undefined).map((field) => only(['system', field])),
      ...(own(data, 'network') === undefined ? [] : [only(['network'])]),
    ];
  }
  if (own(system, 'command') === undefined) {
    const expected = 'the command that starts a node, such as `./node` or `python3 node.py`';
    return [{ path: ['system', 'command'], at: 'name', message: 'missing field `command`', expected }];
  }
  const [names, nodes] = [own(system, 'names'), own(system, 'nodes')];
  const foreign = [...Object.keys(programFields), 'bin'].filter(
    (field) => !ITS.includes(field) && own(system, field) !== undefined,
  );
  return [
    ...foreign.map((field): Diagnostic => {
      const message = `${quoted(field)} does not apply to Maelstrom nodes`;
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
  if (process.platform === 'linux' || own(own(data, 'network'), 'lockstep') !== true) return [];
  const hint = 'run it without lockstep, or in a Linux virtual machine';
  return [{ path: ['network', 'lockstep'], at: 'name', message: 'lockstep needs Linux', hint }];
}
