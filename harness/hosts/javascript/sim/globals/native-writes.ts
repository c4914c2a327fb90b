/**
 * Guards the functions of Node.js that can write a real file without `node:fs`. The guards apply to a node's code, and also to the
 * code that loads outside a simulation (`loading.ts`).
 */
import Module from 'node:module';
import { Readable } from 'node:stream';
import v8 from 'node:v8';
import { adapterFor } from '../adapters/index.ts';
import { currentNode, LOCKSTEP_ADVICE, refuse } from '../guard.ts';
import { filesInUse, noteEscape } from '../loading.ts';
import { optionalBuiltIn, replaceWith } from './replace.ts';
import { guardedAddon, isAddonAllowed } from '../addon-guard.ts';

/** The flags with which V8 writes logs, profiles and traces. Others, such as `--expose-gc`, write nothing. */
const WRITING_FLAG = /log|prof|trace|redirect|dump|snapshot/;
/** The modules of `process.binding` that older libraries need and that cannot bypass the simulator. */
const PURE_BINDING = /^(buffer|config|constants|http_parser|natives|url|util|uv)$/;
/** `module.constants.compileCacheStatus.DISABLED`. */
const CACHE_DISABLED = 3;

export function guardNativeWrites(): void {
  for (const name of [
    'writeHeapSnapshot',
    'setHeapSnapshotNearHeapLimit',
    'setHeapProfileNearHeapLimit',
    'takeCoverage',
  ])
    intercept(v8, name, ([file]) => skipDiagnostics(name === 'writeHeapSnapshot' ? (file ?? '') : undefined));
  intercept(v8, 'getHeapSnapshot', () => skipDiagnostics(Readable.from([], { objectMode: false })));
  intercept(v8, 'setFlagsFromString', ([flags], original) =>
    WRITING_FLAG.test(String(flags)) ? skipDiagnostics(undefined) : original(),
  );
  intercept(process.report, 'writeReport', ([file]) => skipDiagnostics(typeof file === 'string' ? file : ''));
  for (const name of ['reportOnFatalError', 'reportOnSignal', 'reportOnUncaughtException'])
    guardReportTrigger(name);
  intercept(optionalBuiltIn('node:trace_events'), 'createTracing', (_, original) =>
    Object.assign(original() as object, { enable: () => skipDiagnostics(undefined) }),
  );
  intercept(Module, 'enableCompileCache', () => ({ status: CACHE_DISABLED }));

  const ffi = optionalBuiltIn('node:ffi');
  intercept(ffi, 'dlopen', (_, original) => (guardNativeCode('dlopen() of node:ffi'), original()));
  intercept(process, 'dlopen', ([module, file], original) => {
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
  intercept(process, 'binding', ([name], original) => {
    if (!PURE_BINDING.test(String(name))) guardNativeCode(`process.binding('${String(name)}')`);
    return original();
  });
  intercept(process, 'execve', () => filesInUse()!.user.refuse('process.execve()'));
}

/** Code outside a node, such as a shared package, may use native code. */
function guardNativeCode(name: string): void {
  if (currentNode() !== undefined) refuse(name, LOCKSTEP_ADVICE);
  noteEscape('native');
}

/** A diagnostic file would describe Faultline's process instead of the node, so it is not written. */
function skipDiagnostics<T>(result: T): T {
  noteEscape('diagnostics');
  return result;
}

function guardReportTrigger(name: string): void {
  const real = Object.getOwnPropertyDescriptor(process.report, name);
  Object.defineProperty(process.report, name, {
    ...real,
    set(isOn: unknown) {
      if (filesInUse() === undefined) real?.set?.call(this, isOn);
      else if (isOn) noteEscape('diagnostics');
    },
  });
}

/** Calls `instead` in place of the function while simulated code runs. */
function intercept(
  owner: object,
  name: string,
  instead: (args: readonly unknown[], original: () => unknown) => unknown,
): void {
  replaceWith(owner, name, {
    apply(target, self, args) {
      const original = (): unknown => Reflect.apply(target, self, args);
      return filesInUse() === undefined ? original() : instead(args, original);
    },
  });
}
