/**
 * Rust's documentation tests. rustdoc tells a program neither its example's name nor whether it should panic, so the
 * recorder prints its id and fails. rustdoc then shows that id under the name of an ordinary example, and passes one
 * that should panic. Since edition 2024, most examples are merged into a program with the usual test harness.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { hashOfFile } from '../../../../tracer/index.ts';
import type { FinishedBuild, RecordedProgram, TestProgram } from './build-tool.ts';

const PROGRAM_NAME = 'rust_out';
/** With its own path in this variable, a merged program runs each example in a new process, as it does for rustdoc. */
const PATH_VARIABLE = 'RUSTDOC_DOCTEST_BIN_PATH';

export const DOC_TEST_RECORDER = `if [ "\${1##*/}" = ${PROGRAM_NAME} ]; then
  keep "$1"
  grep -q ${PATH_VARIABLE} "$1" || { echo "$id"; exit 101; }
fi`;

const FAILURE_SECTION = /^---- (.+) stdout ----$/m;
const PASSED_EXAMPLE = /^test (.+ \(line \d+\)) \.\.\. ok$/gm;
/** Matches an error other than those with which cargo reports failed documentation tests. */
const OTHER_ERROR = /^error(?!: (?:doctest failed|\d+ targets? failed))/m;

export const isDocTest = ({ name, isKept }: RecordedProgram): boolean => name === PROGRAM_NAME && !isKept;

/** Returns the folder in which cargo keeps the libraries of a program. */
export function dependencyFolder({ variables }: RecordedProgram): string | undefined {
  return variables['LD_LIBRARY_PATH']?.split(':').find((folder) => basename(folder) === 'deps');
}

/** Returns undefined if cargo failed for another reason than the recorder's exit code. */
export function docTests({ exitCode, output, programs }: FinishedBuild): readonly TestProgram[] | undefined {
  const parts = output.split(FAILURE_SECTION);
  const failures = parts.flatMap((name, at) =>
    at % 2 === 1 ? [{ name, id: /^record-\w+$/m.exec(parts[at + 1]!)?.[0] }] : [],
  );
  const isExplained = failures.length > 0 && failures.every(({ id }) => id !== undefined);
  if (exitCode !== 0 && (!isExplained || OTHER_ERROR.test(output))) return undefined;
  const passed = [...output.matchAll(PASSED_EXAMPLE)].map(([, name]) => name!);
  return programs.filter(isDocTest).map((program): TestProgram => {
    const contents = readFileSync(program.file, 'latin1');
    if (contents.includes(PATH_VARIABLE))
      return {
        ...program,
        identity: hashOfLibraries(program, contents),
        kind: 'cargo test',
        title: 'doc tests',
        pathVariable: PATH_VARIABLE,
      };
    const failed = failures.find(({ id }) => id === program.id)?.name;
    const title = failed ?? passed.find((name) => contents.includes(mainFunctionOf(name))) ?? 'an example';
    return { ...program, kind: 'doc test', title, mustFail: failed === undefined };
  });
}

/** Returns the start of the name of the function in which rustdoc wraps an example that has no `main`. */
function mainFunctionOf(example: string): string {
  const [, file = '', line] = /^(.+?) - .*\(line (\d+)\)$/.exec(example) ?? [];
  return `_doctest_main_${file.replaceAll(/[^A-Za-z\d]/g, '_')}_${line}_`;
}

/**
 * A merged program holds the path of a temporary folder, which also changes its layout. So it is identified by the
 * libraries that it may be linked with. That of the documented crate changes with every example.
 */
function hashOfLibraries(program: RecordedProgram, contents: string): string {
  const folder = dependencyFolder(program) ?? program.cwd;
  const isLinked = (crate: string | undefined): boolean =>
    crate !== undefined && (crate === program.variables['CARGO_CRATE_NAME'] || contents.includes(crate));
  return readdirSync(folder)
    .filter((name) => isLinked(/^lib(\w+)(?:-\w+)?\.(?:rlib|so)$/.exec(name)?.[1]))
    .sort()
    .map((name) => hashOfFile(join(folder, name)))
    .join();
}
