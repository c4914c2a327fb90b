/**
 * Reads the source map of a class, as JSR 45 defines it. Kotlin numbers inlined code beyond the end of the
 * file, and only this map tells where such a line comes from.
 */
import { posix } from 'node:path';
import { isLanguageClass } from '../scope.ts';

export const SOURCE_MAP_ATTRIBUTE = 'SourceDebugExtension';
/** Captures the name and the path, which for Kotlin is that of a class. */
const FILE_ENTRY = /^(?:\+ *(\d+) (.+)\n(.+)|(\d+) (.+))$/gm;
const LINE_ENTRY = /^(\d+)(?:#(\d+))?(?:,(\d+))?:(\d+)(?:,(\d+))?$/gm;
/** The file name that Kotlin gives to generated code, which no user can open. */
const NO_SOURCE = 'kotlin/jvm/internal/fake.kt';

export interface SourceLine {
  /** The source file's path with its package, such as `bank/Bank.kt`. */
  readonly file: string;
  readonly line: number;
}

/** Maps `count` lines from `line` on to `step` numbers each, from `first` on. */
interface LineRange extends SourceLine {
  readonly count: number;
  readonly first: number;
  readonly step: number;
}

export class SourceMap {
  readonly #origins: readonly LineRange[];
  readonly #calls: readonly LineRange[];

  constructor(text: string) {
    const [header = '', ...strata] = text.replaceAll(/\r\n?/g, '\n').split(/^\*S /m);
    const language = header.split('\n')[2];
    const rangesIn = (name: string): LineRange[] =>
      readRanges(strata.find((stratum) => stratum.startsWith(`${name}\n`)) ?? '');
    this.#origins = rangesIn(`${language}`);
    this.#calls = rangesIn(`${language}Debug`);
  }

  /**
   * Takes a number of the class's line table. Returns its line, and then that of the outermost call if the code is inlined.
   * The call stands alone for code of the language's own library. Returns undefined if the map lacks the number.
   */
  linesOf(number: number): SourceLine[] | undefined {
    const covers = ({ first, count, step }: LineRange): boolean =>
      first <= number && number < first + count * step;
    const origin = this.#origins.find(covers);
    const call = this.#calls.find(covers);
    if (origin === undefined) return undefined;
    const { file, line, first, step } = origin;
    const isHidden = file === NO_SOURCE || (call !== undefined && isLanguageClass(file));
    return [
      ...(isHidden ? [] : [{ file, line: line + Math.floor((number - first) / step) }]),
      // A call is on one line, even where an older Kotlin compiler records a range for it.
      ...(call === undefined ? [] : [{ file: call.file, line: call.line }]),
    ];
  }
}

function readRanges(stratum: string): LineRange[] {
  const sections = stratum.split(/^\*/m);
  const section = (letter: string): string => sections.find((text) => text.startsWith(`${letter}\n`)) ?? '';
  const files = new Map(
    Array.from(section('F').matchAll(FILE_ENTRY), ([, id, name, path, plainId, plainName]) =>
      id === undefined ? [plainId!, plainName!] : [id, posix.join(posix.dirname(path!), name!)],
    ),
  );
  // An entry without a file has that of the one before it.
  let fileId = '0';
  return [...section('L').matchAll(LINE_ENTRY)].flatMap(([, line, id, count = 1, first, step = 1]) => {
    const file = files.get((fileId = id ?? fileId));
    return file === undefined
      ? []
      : { file, line: Number(line), count: Number(count), first: Number(first), step: Number(step) };
  });
}
