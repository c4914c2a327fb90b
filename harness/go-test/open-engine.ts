/** Compiles a package's tests for the engine that can run them. */
import { hosts } from '../hosts/registry.ts';
import { holdsThreads } from '../seeds/hold-settings.ts';
import type { GoEngine, EngineOptions } from './engine.ts';
import { processUse, type GoPackage } from './go-package.ts';
import { GoTestError } from './toolchain.ts';
import { wasmEngine } from './wasm/engine.ts';

/** If the tests need the slower native engine, `onNote` is called with the reason. */
export async function openEngine(
  goPackage: GoPackage,
  options: EngineOptions,
  onNote: (note: string) => void,
): Promise<GoEngine> {
  const isNative = holdsThreads(options.settings);
  const use = isNative ? undefined : await processUse(goPackage);
  if (!isNative && use === undefined) {
    if (options.settings.cpus !== undefined) onNote('--cpus has no effect on tests that run as WebAssembly');
    return wasmEngine(goPackage, options);
  }
  const reason = isNative ? 'the threads of these tests are held' : `these tests start processes (${use})`;
  const availability = await hosts.lockstep.available?.();
  if (availability?.available === false) {
    throw new GoTestError(
      `${reason}, so they need "faultline exec", which is not available here: ${availability.why}`,
    );
  }
  onNote(`${reason}, so they run as in "faultline exec"`);
  const { execEngine } = await import('./exec/engine.ts');
  return execEngine(goPackage, options);
}
