/**
 * A parser for one history format. Converts bytes to ops in file order, regardless of chunk boundaries. Parsing is
 * incremental if the format allows it, so that a history may be larger than memory.
 */
import type { Op } from '../op.ts';
import type { TornLine } from '../malformed.ts';
import type { FieldRoles } from './assigned-fields.ts';
import type { FileFacts } from './facts.ts';
import type { TieReport, TieRule } from './ties.ts';

export interface Parser {
  /** Throws `HistoryFormatError`. Keeps no reference to the chunk. */
  push(chunk: Buffer): void;
  /** Called after the last chunk. `cut` means that the file is truncated. Throws `HistoryFormatError`. */
  end(cut: boolean): void;
}

/**
 * The source of an op's key: a field of the op, the first element of a `[key value]` value (Jepsen's `independent`), or
 * nowhere if all ops act on one object.
 */
export type KeySource =
  | { readonly from: 'member'; readonly name: string }
  | { readonly from: 'value' }
  | { readonly from: 'nowhere' };

/** A record of an update whose status and error do not agree on whether it may have taken effect. */
export interface UnclearFailure {
  readonly status: string;
  readonly error: string;
}

export interface ParserOptions {
  /** The file name for error messages. */
  readonly file: string;
  readonly key: KeySource;
  /** The entries of `--map`, from the history's names to ours. */
  readonly aliases?: ReadonlyMap<string, string> | undefined;
  readonly fields?: FieldRoles | undefined;
  /** The parser fills these in. */
  readonly facts: FileFacts;
  /** Keeps the argument and result of a JSON or CSV record, even if a function of that name usually has none. */
  readonly keepsValues?: boolean;
  /** Keeps the result of a record that writes: a `flag` such as whether a set changed, or any other `value`. */
  readonly keptResults?: 'flag' | 'value' | undefined;
  /** Decides the outcome of such a record, which is `info` by default. */
  readonly resolveFailure?: ((failure: UnclearFailure) => 'fail' | 'info') | undefined;
  /** Decides whether a last row without a newline, whose value may have lost its end, is left out. By default it is whole. */
  readonly isRowCut?: ((line: number) => boolean) | undefined;
  /** How calls that share a clock tick are ordered. Defaults to `lines`. */
  readonly tieRule?: TieRule | undefined;
  /** Called before the first op, if times decide the order of the ops. */
  readonly onTies?: ((report: TieReport) => void) | undefined;
  /** Called before the first op, if the ops will be made from whole operations and the rule for ties matters. */
  readonly onReorderable?: ((emitAgain: (output: OrderedOutput) => void) => void) | undefined;
  /** Whether a Faultline run wrote the file, so that the strict format applies. */
  readonly isWrittenByRun: boolean;
  /** `line` is the 1-based line on which the op starts. */
  readonly emit: (op: Op, line: number) => void;
  readonly onTorn: (tornLine: TornLine) => void;
  /** Called with a description of each normalization, such as sorting lines or renumbering clients. */
  readonly onNormalization: (change: string) => void;
}

export type OrderedOutput = Pick<ParserOptions, 'tieRule' | 'onTies' | 'onNormalization' | 'emit' | 'facts'>;
