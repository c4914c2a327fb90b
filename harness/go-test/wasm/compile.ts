/** Compiles a package's tests to WebAssembly, with the virtual-time scheduler in the runtime. */
import { readFileSync, symlinkSync } from 'node:fs';
import { join, sep } from 'node:path';
import type { GoPackage } from '../go-package.ts';
import { go, type Toolchain } from '../toolchain.ts';
import { writeOverlay } from './runtime-patches.ts';

export async function compileTests(
  { toolchain, context, buildFlags }: GoPackage,
  scratch: string,
): Promise<Buffer> {
  const root = patchableRoot(toolchain, scratch);
  const linked = root !== toolchain.root;
  const binary = join(scratch, 'test.wasm');
  const overlay = writeOverlay({ ...toolchain, root }, scratch);
  await go(
    ['test', '-c', '-vet=off', '-race=false', ...buildFlags, `-overlay=${overlay}`, '-o', binary, '.'],
    {
      ...context,
      ...(linked && { executable: join(root, 'bin', 'go') }),
      env: {
        ...context.env,
        ...(linked && { GOROOT: root, GOTOOLCHAIN: 'local' }),
        GOOS: 'wasip1',
        GOARCH: 'wasm',
        CGO_ENABLED: '0',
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
