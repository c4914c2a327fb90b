/** Compiles a package's tests for the engine that can run them. */
import type { Engine, EngineOptions } from './engine.ts';
import { processUse, type GoPackage } from './go-package.ts';
import { GoTestError } from './toolchain.ts';
import { wasmEngine } from './wasm/engine.ts';

export async function openEngine(goPackage: GoPackage, options: EngineOptions): Promise<Engine> {
  const reason = await processUse(goPackage);
  if (reason === undefined) return wasmEngine(goPackage, options);
  throw new GoTestError(`these tests start processes (${reason}), which WebAssembly cannot do`);
}
