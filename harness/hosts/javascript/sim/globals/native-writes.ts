/**
 * Guards the functions of Node.js that can write a real file without `node:fs`. The guards apply to a node's code, and also to the
 * code that loads outside a simulation (`loading.ts`).
 */
import Module from 'node:module';
import v8 from 'node:v8';
import { adapterFor } from '../adapters/index.ts';
import { currentNode, LOCKSTEP_ADVICE, refuse } from '../guard.ts';
import { noteEscape, refuseAnywhere } from '../loading.ts';
import { intercept } from './intercept.ts';
import { optionalBuiltIn, replaceWith } from './replace.ts';
import { guardedAddon, isAddonAllowed } from '../addon-guard.ts';

/** The flags with which V8 writes logs, profiles and traces. Others, such as `--expose-gc`, write nothing. */
const WRITING_FLAG = /log|prof|trace|redirect|dump|snapshot/;
/** The modules of `process.binding` that older libraries need and that cannot bypass the simulator. */
const PURE_BINDING = /^(buffer|config|constants|http_parser|natives|url|util|uv)$/;
/** `module.constants.compileCacheStatus.DISABLED`. */
const CACHE_DISABLED = 3;

export function guardNativeWrites(): void {
  for (const name of ['writeHeapSnapshot', 'getHeapSnapshot'])
    intercept(v8, name, () => refuseDiagnostics(`${name}() of node:v8`));
  // A node's heap is constant, so it never comes near its limit.
  for (const name of ['setHeapSnapshotNearHeapLimit', 'setHeapProfileNearHeapLimit'])
    intercept(v8, name, () => undefined);
  // Without that variable, they do nothing in Node.js either.
  for (const name of ['takeCoverage', 'stopCoverage'])
    intercept(v8, name, () => {
      const own = currentNode()?.realm.process as NodeJS.Process | undefined;
      if (own?.env['NODE_V8_COVERAGE']) refuseDiagnostics(`${name}() of node:v8 with NODE_V8_COVERAGE`);
    });
  intercept(v8, 'setFlagsFromString', (_, [flags], original) =>
    WRITING_FLAG.test(String(flags)) ? refuseDiagnostics(`the V8 flag ${String(flags)}`) : original(),
  );
  intercept(optionalBuiltIn('node:trace_events'), 'createTracing', (_, __, original) =>
    Object.assign(original() as object, { enable: () => refuseDiagnostics('enable() of node:trace_events') }),
  );
  intercept(Module, 'enableCompileCache', () => ({ status: CACHE_DISABLED }));

  const ffi = optionalBuiltIn('node:ffi');
  intercept(ffi, 'dlopen', (_, __, original) => (guardNativeCode('dlopen() of node:ffi'), original()));
  intercept(process, 'dlopen', (_, [module, file], original) => {
    original();
    if (adapterFor(String(file))?.adapt !== undefined) return;
    if (isAddonAllowed(String(file))) noteEscape('native');
    const loaded = module as { exports: unknown };
    loaded.exports = guardedAddon(loaded.exports, String(file));
  });
  replaceWith(ffi, 'DynamicLibrary', {
    construct: (target, args, newTarget) => (
      guardNativeCode('DynamicLibrary() of node:ffi'),
      Reflect.construct(target, args, newTarget) as object
    ),
  });
  intercept(process, 'binding', (_, [name], original) => {
    if (!PURE_BINDING.test(String(name))) guardNativeCode(`process.binding('${String(name)}')`);
    return original();
  });
  intercept(process, 'execve', ({ user }) => user.refuse('process.execve()'));
}

/** Code outside a node, such as a shared package, may use native code. */
function guardNativeCode(name: string): void {
  if (currentNode() !== undefined) refuse(name, LOCKSTEP_ADVICE);
  noteEscape('native');
}

export const refuseDiagnostics = (apiName: string): never =>
  refuseAnywhere(
    apiName,
    "it would describe Faultline's process instead of the node, so turn that diagnostic off",
  );
