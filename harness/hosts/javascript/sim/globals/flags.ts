/** The effects of the Node.js flags with which a node has started. `programs/command.ts` refuses the others. */
import dns from 'node:dns';
import type { RunningNode } from '../guard.ts';

type Warning = Error & { readonly code?: string };

const flagsByNode = new WeakMap<RunningNode, readonly string[]>();

const has = (node: RunningNode, flag: string): boolean => flagsByNode.get(node)?.includes(flag) === true;
/** The last of a flag's values counts. */
const valueOf = (node: RunningNode, name: string): string | undefined =>
  flagsByNode
    .get(node)
    ?.findLast((flag) => flag.startsWith(`${name}=`))
    ?.slice(name.length + 1);

/** Call as the node's code. */
export function applyFlags(node: RunningNode, flags: readonly string[]): void {
  flagsByNode.set(node, flags);
  if (has(node, '--no-deprecation')) Reflect.set(node.realm.process, 'noDeprecation', true);
  const order = valueOf(node, '--dns-result-order');
  if (order !== undefined) dns.setDefaultResultOrder(order as 'verbatim');
}

export const hasStrictRejections = (node: RunningNode): boolean =>
  valueOf(node, '--unhandled-rejections') === 'strict';

/** No listener gets such a warning. */
export const isDropped = ({ realm }: RunningNode, { name }: Warning): boolean =>
  name === 'DeprecationWarning' && Boolean(Reflect.get(realm.process, 'noDeprecation'));

export const isPrinted = (node: RunningNode, { name, code }: Warning): boolean =>
  !['--no-warnings', `--disable-warning=${name}`, `--disable-warning=${code}`].some((flag) =>
    has(node, flag),
  );
