/** Decides whether a Go program may hold files that are private to this machine, such as an embedded `.env`. */
import { spawnSync } from 'node:child_process';
import { resolve } from 'node:path';
import type { FinishedBuild } from './build-tool.ts';

/** Lists the files of the packages that are neither in the standard library nor downloaded, as `KIND PATH`. */
const INPUTS_TEMPLATE = [
  '{{if and (not .Standard) (or (not .Module) .Module.Main .Module.Replace) (ne .Name "")}}',
  '{{range .EmbedFiles}}embedded {{$.Dir}}/{{.}}\n{{end}}',
  '{{range .GoFiles}}{{if ne (slice . 0 1) "/"}}source {{$.Dir}}/{{.}}\n{{end}}{{end}}',
  '{{end}}',
].join('');

/** Returns the output, or undefined if the command fails. */
function outputOf([program, ...args]: readonly string[], cwd: string): string | undefined {
  const { status, stdout } = spawnSync(program!, args, { cwd, encoding: 'utf8', maxBuffer: Infinity });
  return status === 0 ? stdout : undefined;
}

/** Runs another command of the `go` that made the build. */
export const goOutput = (
  { prefix, argv }: Pick<FinishedBuild, 'prefix' | 'argv'>,
  args: readonly string[],
  cwd: string,
): string | undefined => outputOf([...prefix, argv[0]!, ...args], cwd);

/** Outside a Git work tree nothing is tracked, and only embedded files count. `packages` are patterns for `go list`. */
export function hasUntrackedInputs(
  build: Pick<FinishedBuild, 'prefix' | 'argv'> & { readonly programs: readonly { readonly cwd: string }[] },
  packages: readonly string[],
  flags: readonly string[],
): boolean {
  const { cwd } = build.programs[0]!;
  const listed = goOutput(
    build,
    ['list', '-e', '-test', '-deps', ...flags, '-f', INPUTS_TEMPLATE, ...packages],
    cwd,
  );
  if (listed === undefined) return true;
  const inputs = listed.split('\n').filter((line) => line !== '');
  const tracked = outputOf(['git', 'ls-files', '-z', '--recurse-submodules', '--', ':/'], cwd);
  if (tracked === undefined) return inputs.some((line) => line.startsWith('embedded '));
  const paths = new Set(tracked.split('\0').map((name) => resolve(cwd, name)));
  return inputs.some((line) => !paths.has(line.slice(line.indexOf(' ') + 1)));
}
