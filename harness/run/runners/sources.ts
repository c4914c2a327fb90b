/**
 * What the sources of a project say about the output of its tests. The answers are saved with a run, so that its folder
 * is judged in the same way on another machine and after an edit.
 */
import { createHash } from 'node:crypto';
import { basename, relative } from 'node:path';
import type { ProjectFiles } from './project-files.ts';
import { findTableRow } from './table-rows.ts';
import type { Place, TestFailure } from './test-failure.ts';

export interface SourceLocation {
  /** Such as `mail/mail_test.go:17`. */
  readonly place: string;
  /** The file's name and a hash of the line's text, which stay the same when other lines or the project move. */
  readonly mark: string;
  /** The same for the lines that have called it, if it lies in a helper of the tests. */
  readonly callers?: string | undefined;
  /** A hash of the row that has failed, if the line runs for each row of a table. */
  readonly row?: string | undefined;
}

const TEST_FILE = /test|spec|(?:^|\/)t\//i;

/** The files of runtimes and dependencies, whose lines differ between machines. */
const LIBRARY_FILE =
  /^(?:node:|internal\/|<|\/rustc\/|\/usr\/(?:local\/)?(?:lib|include|share)\/)|(?:^|\/)(?:node_modules|gems|vendor\/phpunit|(?:site|dist)-packages|lib\/python[\d.]+t?|rustlib|\.cargo|pkg\/mod|rustdoctest\w+)\//;

export class Sources {
  readonly answers: Map<string, string>;
  /** The command, which is known only together with the project. */
  readonly argv: readonly string[];
  readonly #project: ProjectFiles | undefined;

  /** Without `project`, only the saved answers are known. */
  constructor(
    answers: Readonly<Record<string, string>>,
    project?: ProjectFiles,
    argv: readonly string[] = [],
  ) {
    this.argv = argv;
    this.answers = new Map(Object.entries(answers));
    this.#project = project;
  }

  ask(question: string, answer: (project: ProjectFiles) => string | undefined): string | undefined {
    const found = this.answers.get(question) ?? (this.#project && answer(this.#project));
    if (found !== undefined) this.answers.set(question, found);
    return found;
  }

  /** Returns the innermost place of a failure in the project's own code. */
  locate(failure: Pick<TestFailure, 'test' | 'places'> & Partial<TestFailure>): SourceLocation | undefined {
    const { test, places, message = '', detail = '' } = failure;
    const own = places.filter(({ file }) => !LIBRARY_FILE.test(file));
    for (const [index, place] of own.entries()) {
      const found = this.#lookUp(place, test);
      if (found === undefined) continue;
      const { file, hash } = found;
      const callers = TEST_FILE.test(file) ? this.#callersMark(own.slice(index + 1), hash, test) : undefined;
      const row = this.#rowOf(own.slice(index), test, `${message} ${detail}`);
      return { place: formatPlace({ ...place, file }), mark: `${basename(file)}@${hash}`, callers, row };
    }
    const name = own[0] && basename(own[0].file);
    return name === undefined ? undefined : { place: formatPlace({ ...own[0], file: name }), mark: name };
  }

  #lookUp(place: Place, test: string): { file: string; hash: string } | undefined {
    const answer = this.ask(`place ${formatPlace(place)} of ${test}`, (project) =>
      describe(project, place, test),
    );
    const [hash = '', file] = answer?.split(/ (.*)/) ?? [];
    return file === undefined ? undefined : { file, hash };
  }

  /** The loop may be around the failing line, or around a call of the helper that has it. */
  #rowOf(places: readonly Place[], test: string, message: string): string | undefined {
    return this.ask(`row ${shortHash(message)} at ${formatPlace(places[0]!)} of ${test}`, (project) =>
      places
        .values()
        .map(({ file, line }) => {
          const path = project.find(file, /\w+/.exec(test)?.[0]);
          const row =
            path &&
            line &&
            TEST_FILE.test(basename(path)) &&
            findTableRow(project.lines(path), line, message);
          return row ? shortHash(row) : undefined;
        })
        .find((row) => row !== undefined),
    );
  }

  /** Each line counts once, because the depth of a recursion may vary. */
  #callersMark(places: readonly Place[], calledHash: string, test: string): string | undefined {
    const callers = places
      .flatMap((place) => (place.line === undefined ? [] : (this.#lookUp(place, test) ?? [])))
      .filter(({ file, hash }) => TEST_FILE.test(file) && hash !== calledHash);
    const hashes = [...new Set(callers.map(({ hash }) => hash))];
    return callers.length === 0 ? undefined : `${basename(callers.at(-1)!.file)}@${shortHash(hashes.join())}`;
  }
}

const formatPlace = ({ file, line }: Place): string => (line === undefined ? file : `${file}:${line}`);

/** Returns the hash of a line, and the path of its file. */
function describe(project: ProjectFiles, { file, line }: Place, test: string): string | undefined {
  const path = project.find(file, /\w+/.exec(test)?.[0]);
  const text = path === undefined || line === undefined ? '' : project.lines(path)[line - 1];
  if (path === undefined || text === undefined) return undefined;
  const shown = relative(project.cwd, path);
  const stablePath = shown.startsWith('../') ? basename(path) : shown;
  return `${shortHash(`${stablePath}\n${text.replaceAll(/\s/g, '')}`)} ${shown}`;
}

const shortHash = (text: string): string => createHash('sha256').update(text).digest('hex').slice(0, 6);
