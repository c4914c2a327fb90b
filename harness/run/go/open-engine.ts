/** Compiles a package's tests for the engine that can run them. */
import { reportMissingIsolation } from '../../../platform/sandbox/isolation.ts';
import { hosts } from '../../hosts/registry.ts';
import { shouldHoldThreads } from '../command/hold-settings.ts';
import type { EngineOptions, GoEngine } from './engine.ts';
import { describeProcessUse, type GoPackage } from './go-package.ts';
import { testFilesOf } from './test-files.ts';
import { GoTestError } from './toolchain.ts';
import { WASM_TARGET } from './wasm/compile.ts';
import { wasmEngine } from './wasm/engine.ts';

export interface OpenedGoEngine extends GoEngine {
  /** The files whose tests build constraints exclude. */
  readonly excludedFiles: readonly string[];
}

/**
 * If the tests need the slower native engine, `onNote` is called with the reason. The choice does not depend on the
 * selected tests, so that the command for one test repeats its seed.
 */
export async function openEngine(
  goPackage: GoPackage,
  options: EngineOptions,
  onNote: (note: string) => void,
): Promise<OpenedGoEngine> {
  const need = await whyNativeOnly(goPackage, options);
  const wasm = await testFilesOf(goPackage, WASM_TARGET);
  const native = wasm.excludedFiles.length === 0 && need === undefined ? wasm : await testFilesOf(goPackage);
  const nativeOnly = wasm.excludedFiles.filter((name) => !native.excludedFiles.includes(name));
  if (need !== undefined || nativeOnly.length > 0) {
    const reason = need ?? `the tests in ${nativeOnly.join(', ')} cannot be built for WebAssembly`;
    const availability = await hosts.lockstep.available?.();
    if (availability?.available !== false) {
      onNote(`${reason}, so they run as in "faultline exec"`);
      reportMissingIsolation(onNote);
      const { execEngine } = await import('./exec/engine.ts');
      return {
        ...(native.isAnyBuilt ? await execEngine(goPackage, options) : ENGINE_WITHOUT_TESTS),
        excludedFiles: native.excludedFiles,
      };
    }
    if (need !== undefined)
      throw new GoTestError(
        `${need}, so they need "faultline exec", which is not available here: ${availability.why}`,
      );
  }
  if (options.settings.cpus !== undefined) onNote('--cpus has no effect on tests that run as WebAssembly');
  return {
    ...(wasm.isAnyBuilt ? await wasmEngine(goPackage, options) : ENGINE_WITHOUT_TESTS),
    excludedFiles: wasm.excludedFiles,
  };
}

/** Returns why no test of the package can run as WebAssembly. */
async function whyNativeOnly(goPackage: GoPackage, { settings }: EngineOptions): Promise<string | undefined> {
  if (shouldHoldThreads(settings)) return 'the threads of these tests are held';
  const use = await describeProcessUse(goPackage);
  return use && `these tests start processes (${use})`;
}

/** Go builds no program for a package whose test files are all excluded. */
const ENGINE_WITHOUT_TESTS: GoEngine = {
  name: 'wasm',
  build: '',
  tests: [],
  run: () => Promise.reject(new Error('there are no tests')),
  close: () => Promise.resolve(),
};
