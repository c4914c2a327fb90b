/** Creates an environment in which the command `faultline` and the import `faultline` run this checkout's build. */
import { chmodSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { fileURLToPath } from 'node:url';

const main = fileURLToPath(new URL('../../dist/harness/cli/main.js', import.meta.url));

/** Writes a wrapper script to `folder/bin` and returns the environment variables. */
export function faultlineOnPath(folder) {
  const bin = join(folder, 'bin');
  mkdirSync(bin);
  writeFileSync(join(bin, 'faultline'), `#!/bin/sh\nexec "${process.execPath}" "${main}" "$@"\n`);
  chmodSync(join(bin, 'faultline'), 0o755);
  mkdirSync(join(folder, 'node_modules'));
  symlinkSync(fileURLToPath(new URL('../..', import.meta.url)), join(folder, 'node_modules/faultline'));
  // The guides tell their readers to install it.
  symlinkSync(
    fileURLToPath(new URL('../../node_modules/pg', import.meta.url)),
    join(folder, 'node_modules/pg'),
  );

  // Unset `CI`, which shortens the output, and `FORCE_COLOR`, which colors it. The documentation shows neither.
  const { CI: _, FORCE_COLOR: __, ...inherited } = process.env;
  return { ...inherited, NO_COLOR: '1', PATH: `${bin}${delimiter}${process.env.PATH}` };
}
