/** Compiles a package's tests to WebAssembly, with the virtual-time scheduler in the runtime. */
import { readFileSync, symlinkSync } from 'node:fs';
import { join, sep } from 'node:path';
import type { GoPackage } from '../go-package.ts';
import { GoTestError, runGo, type Toolchain } from '../toolchain.ts';
import { writeOverlay, type PatchSet } from './overlay.ts';
import { RUNTIME_PATCHES } from './runtime-patches.ts';
import { SPEED_PATCHES } from './speed-patches.ts';

export const WASM_TARGET = { GOOS: 'wasip1', GOARCH: 'wasm', CGO_ENABLED: '0' };

export async function compileTests(goPackage: GoPackage, scratch: string): Promise<Buffer> {
  const root = patchableRoot(goPackage.toolchain, scratch);
  try {
    return await compile(goPackage, [RUNTIME_PATCHES, SPEED_PATCHES], root, scratch);
  } catch (error) {
    // The speed patches are optional, and a later version of Go may change the code that they depend on.
    if (!(error instanceof GoTestError && /^# encoding\/gob$|its encoding\/gob/m.test(error.message)))
      throw error;
    return compile(goPackage, [RUNTIME_PATCHES], root, scratch);
  }
}

async function compile(
  { toolchain, context, buildFlags }: GoPackage,
  patches: readonly PatchSet[],
  root: string,
  scratch: string,
): Promise<Buffer> {
  const linked = root !== toolchain.root;
  const binary = join(scratch, 'test.wasm');
  const overlay = writeOverlay(patches, { ...toolchain, root }, scratch);
  await runGo(
    ['test', '-c', '-vet=off', '-race=false', ...buildFlags, `-overlay=${overlay}`, '-o', binary, '.'],
    {
      ...context,
      ...(linked && { executable: join(root, 'bin', 'go') }),
      env: {
        ...context.env,
        ...(linked && { GOROOT: root, GOTOOLCHAIN: 'local' }),
        ...WASM_TARGET,
      },
    },
  );
  return readFileSync(binary);
}

/** `go` refuses overlays in the module cache, where it keeps downloaded toolchains, but accepts them through a link. */
function patchableRoot({ root, moduleCache }: Toolchain, scratch: string): string {
  if (!root.startsWith(moduleCache + sep)) return root;
  const link = join(scratch, 'goroot');
  symlinkSync(root, link, 'junction');
  return link;
}
