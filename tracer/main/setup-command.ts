/** Runs a command that sets up the sandbox, without tracing it. Tracing `ip` and `mount` would cost more than they do. */
import { closeSync, openSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { SetupResult } from '../../platform/sandbox/setup-command.ts';
import { sys } from '../kernel/libc.ts';
import { spawnShell } from '../kernel/spawn.ts';

/** Waits for the command, while no other thread runs. `folder` is for temporary files. */
export function runUntraced(argv: readonly string[], input: string, folder: string): SetupResult {
  const inputFile = join(folder, 'setup-input');
  const outputFile = join(folder, 'setup-output');
  writeFileSync(inputFile, input);
  const stdin = openSync(inputFile, 'r');
  const stdout = openSync(outputFile, 'w');
  const script = argv.length === 1 && argv[0] === 'sh' ? input : 'exec "$@"';
  const pid = spawnShell(script, argv, process.env, [stdin, stdout, stdout]);
  const status = new Int32Array(1);
  while (sys.wait4(pid, status, 0, null) !== pid);
  closeSync(stdin);
  closeSync(stdout);
  return { isOk: status[0] === 0, output: readFileSync(outputFile, 'utf8') };
}
