/** Compiles a package's tests for the engine that can run them. */
import { hosts } from '../hosts/registry.ts';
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
  const use = await processUse(goPackage);
  if (use === undefined) {
    if (options.settings.cpus !== undefined) onNote('--cpus has no effect on tests that run as WebAssembly');
    return wasmEngine(goPackage, options);
  }
  const reason = `these tests start processes (${use})`;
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
