/** The options for reading a history, and the interpretation that `interpret.ts` derives from them. */
import type { Model } from 'porcupine-ts';
import type { CheckerName } from '../../../checkers/catalogue.ts';
import type { RequestedLevel } from '../../../checkers/transactions/levels.ts';
import type { FieldRoles } from '../../../history/formats/assigned-fields.ts';
import type { Json } from '../../../history/op.ts';
import type { KeySource } from '../../../history/reader.ts';
import type { FunctionNames } from './operations/function-names.ts';

export type SettingSource = 'history' | 'header' | 'option' | 'plan' | 'default';

export interface SourcedSetting<T> {
  readonly value: T;
  readonly from: SettingSource;
}

/** The user's options. An omitted option is inferred from the history or takes its default. */
export interface UserOptions {
  /** Defaults to the checks of the run's plan, or else `linearizable`. */
  readonly checker?: CheckerName;
  readonly model?: string;
  readonly workload?: string;
  /** Where an op's key comes from: `none`, `value`, or the name of a field. */
  readonly key?: string;
  readonly init?: Json;
  readonly nilReads?: NilReads;
  readonly failedCas?: FailedCas;
  /** The isolation level to check. */
  readonly level?: RequestedLevel;
  /** The tolerance of `regular-register` and `regular-set`, in ms. */
  readonly staleness?: number;
  /** Maps the history's function names to the model's. */
  readonly map?: FunctionNames;
  /** What the fields of a file hold. */
  readonly fields?: FieldRoles;
  /** A user-supplied model, used instead of `model`. */
  readonly ownModel?: Model;
  /** The updates of a set or a key-value store whose result says whether they changed it. */
  readonly reportsChange?: readonly ('add' | 'remove' | 'delete')[];
  /** These select the other readings of `doubts.ts`. No user sets them. */
  readonly ignoresVersions?: true;
  readonly unclearFailures?: 'fail';
  readonly isLastRowCut?: true;
}

/** Whether a read of nil observed the initial value or carries no information. */
export type NilReads = 'initial' | 'unknown';
/** With `mismatch`, only a cas that failed with that error counts as having observed another value. */
export type FailedCas = 'mismatch' | 'observed' | 'dropped';
export type KeyInterpretation = KeySource | { readonly from: 'steps' };

export interface Interpretation {
  readonly checks: readonly CheckerName[];
  /** Undefined if no check needs a model. */
  readonly model: SourcedSetting<string> | undefined;
  readonly keys: SourcedSetting<KeyInterpretation>;
  /** Whether any op has a key. */
  readonly hasKeys: boolean;
  readonly initial: SourcedSetting<Json>;
  readonly nilReads: SourcedSetting<NilReads>;
  readonly failedCas: SourcedSetting<FailedCas>;
  /** The functions that the model or checker knows under another name. */
  readonly functions: SourcedSetting<FunctionNames>;
  /** The entries of `--map`, for the reader. */
  readonly aliases: FunctionNames | undefined;
  readonly hasLateArguments: boolean;
  /** Whether Faultline recorded the history, which leaves no doubt about nil or the initial value. */
  readonly isFaultlineRun: boolean;
  /** Whether the history may follow Knossos, in which a read that failed is `ok` with nil. */
  readonly mayNilBeUnknown: boolean;
  /** For a counter that starts at 0: whether a read of nil, for a key that does not exist yet, counts as 0. */
  readonly isNilZero: boolean;
  readonly hasNilReads: boolean;
  /** For a counter: whether `inc` or `dec` takes an amount as its argument. */
  readonly hasAmounts: boolean;
  /** For a counter: the updates whose completions only repeat the argument. */
  readonly echoingUpdates: readonly string[];
  /** For registers: whether the invocation of a read already holds its result. */
  readonly readsHaveValues: boolean;
  /** Undefined if no transactions are checked. */
  readonly level: SourcedSetting<RequestedLevel> | undefined;
  /** The user's tolerance for stale reads, which replaces that of the plan. */
  readonly staleness?: number | undefined;
  readonly reportsChange?: UserOptions['reportsChange'];
  readonly fields?: FieldRoles | undefined;
  /** For `kv`: whether the history has deletes, whose results the model alone would ignore. */
  readonly hasDeletes: boolean;
  /** For `multi-register`: whether each key is a separate set of registers, and not one register. */
  readonly areKeysStores: boolean;
  /** The kind of object that transactions access. */
  readonly transactionsOn: 'lists' | 'registers';
}
