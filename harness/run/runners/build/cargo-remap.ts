/**
 * Makes cargo build a moved project with its recorded path in the debug information, which backtraces print. The products go
 * to a subfolder of `target`, so that the user's own builds never get that path.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { shellWord } from '../../../../platform/text/shell-words.ts';
import { isWithin } from '../../../store/project.ts';
import { shortHash } from './build-store.ts';
import type { MovedBuild, Remapping } from './build-tool.ts';

/** Returns undefined unless the recorded build is in a `target` folder of a moved project. */
export function remapCargoBuild({
  argv,
  home,
  project: { real, shown },
  scratch,
}: MovedBuild): Remapping | undefined {
  const target = /^.*\/target(?=\/)/.exec(home)?.[0];
  if (real === shown || target === undefined || !isWithin(join(target), real)) return undefined;
  const subfolder = `/faultline-replay-${shortHash(shown)}`;
  // `RUSTFLAGS` would replace the flags of the project's configuration.
  const wrapper = join(scratch, 'rustc-wrapper');
  writeFileSync(wrapper, `#!/bin/sh\nexec "$@" ${shellWord(`--remap-path-prefix=${real}=${shown}`)}\n`, {
    mode: 0o755,
  });
  return {
    argv,
    roots: [],
    variables: { CARGO_TARGET_DIR: target + subfolder, RUSTC_WRAPPER: wrapper },
    ordinaryPath: (path) => path.replace(subfolder, ''),
  };
}
