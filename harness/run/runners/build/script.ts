/** The script that each seed runs. It starts the test programs in turn, and fails if one does. */
import { relative } from 'node:path';
import { shellWord } from '../../../../platform/text/shell-words.ts';
import type { TestProgram } from './build-tool.ts';

/** Precedes the output of each program. The one before it may have left its last line unfinished. */
export const PROGRAM_HEADING = /\[(go test|cargo test|nextest|doc test)\] (.+? in (.+))$/;
const PROGRAM_FAILURE = /FAIL (.+ in .+) \(exit code (\d+)\)$/;

export function parseHeading(line: string): { kind: string; label: string; folder: string } | undefined {
  const [, kind, label = '', folder = ''] = PROGRAM_HEADING.exec(line) ?? [];
  return kind === undefined ? undefined : { kind, label, folder };
}

export function parseFailure(line: string): { label: string; code: number } | undefined {
  const [, label, code] = PROGRAM_FAILURE.exec(line) ?? [];
  return label === undefined ? undefined : { label, code: Number(code) };
}

/** `folder` is where the user ran the tool. `pathOf` returns where a program is installed. */
export function scriptFor(
  programs: readonly TestProgram[],
  folder: string,
  pathOf: (program: TestProgram) => string,
): string {
  const lines = programs.flatMap((program, index) => [
    `if is_chosen ${index} ${shellWord(program.args.map(shellWord).join(' '))} "$@"; then`,
    ...linesOf(program),
    'fi',
  ]);
  return [IS_CHOSEN, 'status=0', ...lines, 'exit $status', ''].join('\n');

  function linesOf(program: TestProgram): readonly string[] {
    const { kind, name, title = name, cwd, mustFail } = program;
    const command = commandFor(program, pathOf(program));
    if (kind === undefined) return [command];
    const label = `${title} in ${relative(folder, cwd) || '.'}`;
    const heading = `printf '%s\\n' ${shellWord(`[${kind}] ${label}`)}`;
    const failure = `printf 'FAIL %s (exit code %s)\\n' ${shellWord(label)} $status`;
    if (mustFail === true)
      return [heading, `(${command}) >/dev/null 2>&1 && { status=101; echo '${NO_PANIC}'; ${failure}; }`];
    // A single program replaces the shell, so that the tracer sees a signal that kills it.
    return [heading, programs.length === 1 ? command : `(${command}) || { status=$?; ${failure}; }`];
  }
}

/**
 * Returns the arguments that make the script run `all` programs or `only` the listed ones. Each is listed with its index
 * and its new arguments, or with none to leave it out.
 */
export function scriptArguments(
  scope: 'all' | 'only',
  programs: readonly (readonly [index: number, args: readonly string[] | undefined])[],
): readonly string[] {
  return [
    scope,
    ...programs.map(([index, args]) => (args ? `${index}=${args.map(shellWord).join(' ')}` : `${index}-`)),
  ];
}

/** Takes a program's index and arguments, and then those of the script. */
const IS_CHOSEN = `is_chosen() {
  faultline_index=$1 faultline_args=$2
  shift 2
  for faultline_word; do
    case $faultline_word in
      "$faultline_index"=*) faultline_args=\${faultline_word#*=}; return 0 ;;
      "$faultline_index"-) return 1 ;;
    esac
  done
  [ "\${1-}" != only ]
}`;

const NO_PANIC = 'error: the example is marked should_panic, but it did not panic';

function commandFor({ cwd, variables, pathVariable }: TestProgram, path: string): string {
  const all = Object.entries({ ...variables, ...(pathVariable !== undefined && { [pathVariable]: path }) });
  // `env` would take a path with an equals sign for an assignment.
  const program = path.includes('=') ? ['nice', '-n0', path] : [path];
  const words = [...all.map(assignment), ...program.map(shellWord), '"$@"'];
  return `eval "set -- $faultline_args" && cd ${shellWord(cwd)} && exec env ${words.join(' ')}`;
}

/** A tool extends search paths. The inherited part is left to the seed's own environment. */
function assignment([name, value]: readonly [string, string]): string {
  const searchPath = /(?:^|_)(LD_LIBRARY_PATH)$|^(PATH)$/.exec(name)?.slice(1).join('') ?? '';
  const inherited = process.env[searchPath] ?? '';
  return inherited !== '' && value.endsWith(`:${inherited}`)
    ? `${shellWord(`${name}=${value.slice(0, -inherited.length)}`)}"$${searchPath}"`
    : shellWord(`${name}=${value}`);
}
