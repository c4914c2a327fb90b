/** Streams the ops of Faultline and third-party histories without loading the file into memory. */
import { existsSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { readChunks, hasCompressionMagic, readChunksSync, readRunChunksSync } from './chunks.ts';
import { detectFormat, createParser, type FormatName } from './formats/detect.ts';
import type { FieldRoles } from './formats/assigned-fields.ts';
import { FileFacts } from './formats/facts.ts';
import { inOwnTerms } from './origins.ts';
import { JsonLinesParser } from './formats/json/jsonl.ts';
import type { KeySource, OrderedOutput, Parser, ParserOptions } from './formats/parser.ts';
import { ExcerptCompleter } from './excerpt.ts';
import { isRunHistory } from './long.ts';
import { HistoryFormatError, type TornLine } from './malformed.ts';
import type { Op } from './op.ts';
import { isReadOnce } from './read-once.ts';
import { wasRecordedByRun } from './run-folder.ts';
import { OpSequenceValidator } from './processes.ts';

export { HistoryFormatError, type TornLine } from './malformed.ts';
export { FORMATS, type FormatName } from './formats/detect.ts';
export type { KeySource } from './formats/parser.ts';

const NO_OPERATIONS =
  'expected operations, but no line has a process, a function or a value; name their fields as in --fields process=who,f=what,value=data';

export const DEFAULT_KEY_SOURCE: KeySource = { from: 'member', name: 'key' };

/**
 * Yields the ops of a `history.jsonl` in order. Calls `onTorn` if the last line is truncated. Throws
 * `HistoryFormatError`, or a system error if the file cannot be read.
 */
export function* readHistory(file: string, onTorn: (tornLine: TornLine) => void = () => {}): Generator<Op> {
  let ops: Op[] = [];
  const parser = new JsonLinesParser({
    file,
    key: DEFAULT_KEY_SOURCE,
    isWrittenByRun: true,
    facts: new FileFacts(),
    emit: (op) => ops.push(op),
    onTorn,
    onNormalization: () => {},
  });
  const read = function* (step: () => void): Generator<Op> {
    ops = [];
    try {
      step();
    } finally {
      yield* ops;
    }
  };
  for (const chunk of readRunChunksSync(file)) yield* read(() => parser.push(chunk));
  yield* read(() => parser.end(false));
}

/** Lets reads of one file whose options differ only in `tieRule` parse it once. Starts empty. */
export interface ParsedFile {
  emitAgain?: (output: OrderedOutput) => FormatName;
  facts?: FileFacts;
}

export interface ReadOptions {
  /** Defaults to the field `key`. */
  readonly key?: KeySource;
  /** The entries of `--map`. Needed to split a record that holds both a call and its result into two ops. */
  readonly aliases?: ReadonlyMap<string, string> | undefined;
  readonly fields?: FieldRoles | undefined;
  /** Called before the first op of a file from elsewhere. The facts are complete after its last. */
  readonly onFacts?: (facts: FileFacts) => void;
  /** See `ParserOptions.keepsValues`. */
  readonly keepsValues?: boolean;
  readonly keptResults?: ParserOptions['keptResults'];
  readonly resolveFailure?: ParserOptions['resolveFailure'];
  readonly isRowCut?: ParserOptions['isRowCut'];
  readonly tieRule?: ParserOptions['tieRule'];
  readonly onTies?: ParserOptions['onTies'];
  readonly parsed?: ParsedFile;
  /** Validates an op. Returns an error message if the op is invalid. */
  problemOf?(op: Op): string | undefined;
  readonly onTorn?: (tornLine: TornLine) => void;
  /** Called for each normalization of the file, such as sorting lines or renumbering clients. */
  readonly onChange?: (change: string) => void;
  /** Called after each chunk with the total bytes read. Return `stop` to stop reading. */
  onProgress?(bytes: number): 'stop' | undefined;
}

/**
 * Passes the ops of a history in any format to `push`, in order, and returns the format. Throws `HistoryFormatError` if
 * the file is malformed or violates the process rules in `processes.ts`.
 */
export async function readOps(
  file: string,
  push: (op: Op) => void,
  {
    key = DEFAULT_KEY_SOURCE,
    aliases,
    fields,
    onFacts,
    keepsValues = false,
    keptResults,
    resolveFailure,
    isRowCut,
    tieRule,
    onTies,
    parsed,
    problemOf,
    onTorn = () => {},
    onChange = () => {},
    onProgress,
  }: ReadOptions = {},
): Promise<FormatName> {
  const processes = new OpSequenceValidator();
  const isStrict = isWrittenByRun(file);
  const facts = (parsed?.emitAgain && parsed.facts) ?? new FileFacts();
  facts.forgetOrigins();
  if (!isStrict) onFacts?.(facts);
  let isEmpty = true;
  const emit = (op: Op, line: number): void => {
    isEmpty = false;
    if (!isStrict) facts.addLine(op, line);
    const problem = processes.push(op) ?? problemOf?.(op);
    if (problem !== undefined)
      throw new HistoryFormatError(file, line, 1, inOwnTerms(problem, facts.origins));
    push(op);
  };
  const excerpt = isStrict ? undefined : new ExcerptCompleter(emit, onChange, facts);
  let format: FormatName = 'jsonl';
  let parser: Parser | undefined;
  let bytes = 0;
  let cut = false;
  const emitOp: ParserOptions['emit'] = excerpt === undefined ? emit : (op, line) => excerpt.push(op, line);

  const changes: string[] = [];
  let isRepeatable = parsed !== undefined;
  const onReorderable: ParserOptions['onReorderable'] = (emitAgain) => {
    if (!isRepeatable) return;
    const earlierChanges = [...changes];
    parsed!.facts = facts;
    parsed!.emitAgain = (output) => {
      for (const change of earlierChanges) output.onNormalization(change);
      emitAgain(output);
      return format;
    };
  };

  try {
    if (parsed?.emitAgain)
      return parsed.emitAgain({ tieRule, onTies, onNormalization: onChange, emit: emitOp, facts });
    for await (const chunk of readChunks(file, () => (cut = true))) {
      if (chunk.length === 0) continue;
      if (parser === undefined) {
        format = detectFormat(chunk, file, fields);
        parser = createParser(format, {
          file,
          key,
          aliases,
          fields,
          facts,
          keepsValues,
          keptResults,
          resolveFailure,
          isRowCut,
          tieRule,
          onTies,
          isWrittenByRun: isStrict,
          onReorderable,
          emit: (op, line) => {
            isRepeatable = false;
            emitOp(op, line);
          },
          onTorn: (line) => {
            isRepeatable = false;
            onTorn(line);
          },
          onNormalization: (change) => {
            changes.push(change);
            onChange(change);
          },
        });
      }
      parser.push(chunk);
      bytes += chunk.length;
      if (onProgress?.(bytes) === 'stop') return format;
    }
    // Only a killed run ends inside its last block. Any other file may have lost most of its operations.
    if (cut && (!isStrict || existsSync(join(dirname(file), 'verdict.json'))))
      throw new HistoryFormatError(
        file,
        1,
        1,
        'the compressed file is truncated, so operations are missing: copy or compress the whole history again',
      );
    parser?.end(cut);
    excerpt?.flush();
    if (isEmpty && facts.skippedCount > 0) throw new HistoryFormatError(file, 1, 1, NO_OPERATIONS);
    return format;
  } finally {
    // Also after an error, because the ops before it may be shown, or may have an earlier problem.
    excerpt?.flush();
  }
}

/**
 * Whether each line can be parsed independently: the file belongs to a run, or its first chunk follows Faultline's
 * strict format. Throws `HistoryFormatError` if the file is not a history.
 */
export function canParseLinesSeparately(file: string): boolean {
  if (isReadOnce(file)) return false;
  const [head = Buffer.alloc(0)] = readChunksSync(file);
  if (hasCompressionMagic(head) || detectFormat(head, file) !== 'jsonl') return false;
  if (isWrittenByRun(file)) return true;
  if (!head.includes('\n')) return false;
  const parser = new JsonLinesParser({
    file,
    key: DEFAULT_KEY_SOURCE,
    isWrittenByRun: true,
    facts: new FileFacts(),
    emit: () => {},
    onTorn: () => {},
    onNormalization: () => {},
  });
  try {
    parser.push(head);
    return true;
  } catch (error) {
    if (error instanceof HistoryFormatError) return false;
    throw error;
  }
}

/** Whether a Faultline run wrote the file, judging by its name and the files next to it. */
function isWrittenByRun(file: string): boolean {
  const folder = dirname(file);
  return isRunHistory(basename(file)) && existsSync(join(folder, 'plan.yaml')) && wasRecordedByRun(folder);
}
