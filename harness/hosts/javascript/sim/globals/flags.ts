/** The effects of the Node.js flags with which a node has started. `programs/command.ts` refuses the others. */
import dns from 'node:dns';
import Module from 'node:module';
import os from 'node:os';
import { wrongType } from '../files/errors.ts';
import { currentNode, type RunningNode } from '../guard.ts';
import { usePatchesOf } from './patches.ts';
import { perNode } from './realm.ts';
import { replace } from './replace.ts';

type Warning = Error & { readonly code?: string };

/** The default of `--max-semi-space-size` on a large machine. It is fixed here, so that a run does not depend on the machine's memory. */
const SEMI_SPACE_MIB = 32;

const flagsByNode = new WeakMap<RunningNode, readonly string[]>();

const has = (node: RunningNode, flag: string): boolean => flagsByNode.get(node)?.includes(flag) === true;
/** Returns the value of a flag `NAME=VALUE`. As in V8, the last occurrence counts, and `_` in the name equals `-`. */
const valueOf = (node: RunningNode, name: string): string | undefined =>
  flagsByNode
    .get(node)
    ?.findLast((flag) => flag.replaceAll('_', '-').startsWith(`${name}=`))
    ?.slice(name.length + 1);

/** Call as the node's code. */
export function applyFlags(node: RunningNode, flags: readonly string[]): void {
  flagsByNode.set(node, flags);
  if (has(node, '--no-deprecation')) Reflect.set(node.realm.process, 'noDeprecation', true);
  const order = valueOf(node, '--dns-result-order');
  if (order !== undefined) dns.setDefaultResultOrder(order as 'verbatim');

  const frames = valueOf(node, '--stack-trace-limit');
  if (frames === undefined) return;
  usePatchesOf(node).expectPatches();
  Error.stackTraceLimit = Number(frames);
}

/** Returns the limit that V8 would report, in MiB, if a flag sets one. Nothing enforces it. */
export function heapLimitOf(node: RunningNode): number | undefined {
  const percentage = Number(valueOf(node, '--max-old-space-size-percentage'));
  const old = percentage
    ? Math.floor(
        (Math.min(os.totalmem(), process.constrainedMemory() || Infinity) / 2 ** 20) * (percentage / 100),
      )
    : Number(valueOf(node, '--max-old-space-size'));
  const semi = Number(valueOf(node, '--max-semi-space-size')) || SEMI_SPACE_MIB;
  return old ? old + 3 * 2 ** Math.ceil(Math.log2(semi)) : undefined;
}

const sourceMapsOf = perNode((node) => {
  const enabled = has(node, '--enable-source-maps');
  return { enabled, nodeModules: enabled, generatedCode: enabled };
});

/** Makes the functions that report these flags answer for the node. No stack is mapped, and TLS is refused. */
export function replaceFlagReaders(): void {
  const setSourceMaps = (
    node: RunningNode,
    enabled: unknown,
    { nodeModules = false, generatedCode = false } = {},
  ): void => {
    if (typeof enabled !== 'boolean') wrongType('enabled', 'of type boolean', enabled);
    Object.assign(sourceMapsOf(node), { enabled, nodeModules, generatedCode });
  };
  replace(Module, 'setSourceMapsSupport', (node, [enabled, options]) =>
    setSourceMaps(node, enabled, options),
  );
  replace(process, 'setSourceMapsEnabled', (node, [isOn]) =>
    setSourceMaps(node, isOn, { nodeModules: isOn, generatedCode: isOn }),
  );
  replace(Module, 'getSourceMapsSupport', (node) =>
    Object.freeze({ __proto__: null, ...sourceMapsOf(node) }),
  );
  Object.defineProperty(process, 'sourceMapsEnabled', {
    get(): boolean {
      const node = currentNode();
      return (node === undefined ? Module.getSourceMapsSupport() : sourceMapsOf(node)).enabled;
    },
  });

  replace(process.getBuiltinModule('node:tls'), 'getCACertificates', (node, [type = 'default'], original) => {
    if (type !== 'default') return original();
    if (has(node, '--use-openssl-ca')) return original(['extra']);
    return has(node, '--use-system-ca')
      ? ['bundled', 'system', 'extra'].flatMap((one) => original([one]))
      : original();
  });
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
