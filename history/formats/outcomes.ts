/**
 * Determines how each whole operation ended. The meaning of a field can depend on the other records (`Ok: false` is a
 * failure in one file and an unset Go field in another), so all calls are observed before the first is interpreted.
 *
 * A field that may hold the outcome and is not understood is an error: ignoring it could change the verdict either way.
 */
import type { ParserOptions } from './parser.ts';
import { excerpt, formatValue } from '../notation.ts';
import { CAS_MISMATCH_ERROR, type Json } from '../op.ts';
import type { Call } from './call.ts';
import { FieldError } from './field-error.ts';
import type { RecordField } from './members.ts';
import {
  parseBoolean,
  flagRole,
  isAcknowledgement,
  isCountField,
  isErrorField,
  isHttpStatus,
  isOutcomeName,
  isStatusField,
  looksLikeError,
  OUTCOME_ALIASES,
  statusWord,
  type FlagRole,
  type Status,
} from './outcome-names.ts';
import { shellWord } from '../shell-word.ts';
import { outcomeOfFailure, saysOutcomeIsOpen } from '../error-words.ts';

export interface Outcome {
  readonly type: 'ok' | 'fail' | 'info';
  readonly value?: Json | undefined;
  readonly error?: string;
}

/**
 * What one field says about an operation's outcome. `unsuccessful` is a false success flag, which means failure unless
 * an error leaves the outcome open.
 */
type OutcomeSignal = Status | 'present' | 'unsuccessful';

/** Counts of one field's values in the whole history. */
interface FieldUsage {
  trueCount: number;
  trueOnWrites: number;
  falseOnWrites: number;
  hasStatusWords: boolean;
  /** Whether all values that are not empty are booleans in any spelling, or are HTTP status codes. */
  isFlag: boolean;
  isHttp: boolean;
}

/** A success flag that is false on at least this many writes, and true on none, is assumed to be unused for writes. */
const UNUSED_FLAG_THRESHOLD = 3;
const NO_ERROR = /^(?:|none|null|<?nil>?|-)$/i;

export class OutcomeClassifier {
  readonly #aliases: ReadonlyMap<string, string>;
  readonly #unusedAliases: Set<string>;
  readonly #usage = new Map<string, FieldUsage>();
  /** Status words that clients also wrote as values, which a read may therefore return. */
  readonly #writtenStatusWords = new Set<Json | undefined>();
  readonly #keepsValues: boolean;
  readonly #keptResults: ParserOptions['keptResults'];
  readonly #resolveFailure: ParserOptions['resolveFailure'];
  /** With `keepsValues`: the functions that have a field of their own for the result. */
  readonly #functionsWithResults = new Set<string>();
  #calls = 0;
  #hasFoundFlag = false;

  /** `aliases` maps field names and status values to the names of `OUTCOME_ALIASES`. */
  constructor({ aliases = new Map(), keepsValues = false, keptResults, resolveFailure }: ParserOptions) {
    this.#resolveFailure = resolveFailure;
    this.#keptResults = keptResults;
    this.#keepsValues = keepsValues;
    this.#aliases = new Map([...aliases].filter(([, meaning]) => OUTCOME_ALIASES.has(meaning)));
    this.#unusedAliases = new Set(this.#aliases.keys());
  }

  observe({ f, kind, argument, result, unreadFields }: Call): void {
    if (this.#keepsValues && result !== undefined) this.#functionsWithResults.add(f);
    this.#calls++;
    for (const written of [argument ?? null].flat())
      if (statusWord(written)) this.#writtenStatusWords.add(written);
    const isWrite = kind === 'write' || kind === 'update';
    for (const { name, normalizedName, value } of result === undefined
      ? unreadFields
      : [result, ...unreadFields]) {
      let usage = this.#usage.get(name);
      if (usage === undefined)
        this.#usage.set(
          name,
          (usage = {
            trueCount: 0,
            trueOnWrites: 0,
            falseOnWrites: 0,
            hasStatusWords: false,
            isFlag: true,
            isHttp: true,
          }),
        );
      const flag = parseBoolean(value);
      if (flag === true) usage.trueCount++;
      if (value !== null && value !== '') {
        usage.isFlag &&= flag !== undefined;
        usage.isHttp &&= isHttpStatus(value);
      }
      if (isWrite && flag !== undefined) usage[flag ? 'trueOnWrites' : 'falseOnWrites']++;
      const isReturned = name === result?.name && kind === 'read';
      usage.hasStatusWords ||= !isReturned && this.#statusOf(value) !== undefined;
      this.#hasFoundFlag ||= flagRole(normalizedName) === 'found';
      if (this.#unusedAliases.size === 0) continue;
      this.#unusedAliases.delete(name);
      if (typeof value !== 'object') this.#unusedAliases.delete(String(value));
    }
  }

  /** Returns an error message if an alias matches nothing in the observed calls. */
  unusedAlias(): string | undefined {
    const [name] = this.#unusedAliases;
    if (name === undefined) return undefined;
    return `--map ${this.#aliases.get(name)}=${name}: no record with a start and an end has a field or status ${name}`;
  }

  /** After `observe`: returns whether a field has a say in outcomes, or the user has dismissed it. */
  reads({ name, normalizedName }: RecordField): boolean {
    const { hasStatusWords, isHttp } = this.#usage.get(name)!;
    return (
      isOutcomeName(normalizedName) ||
      this.#aliases.has(name) ||
      hasStatusWords ||
      (isHttp && !isCountField(normalizedName))
    );
  }

  /** Throws `FieldError`. */
  outcomeOf(call: Call): Outcome {
    const { kind, result } = call;
    const signals = new Map<OutcomeSignal | undefined, RecordField>();
    for (const field of call.unreadFields) signals.set(this.#interpretField(field, call), field);
    const resultSignal = result && this.#resultSignal(result, call);
    if (result !== undefined) signals.set(resultSignal, result);
    const ended = (type: Outcome['type'], signal: OutcomeSignal): Outcome => ({
      type,
      error: errorText(signals.get('error') ?? signals.get(signal)!),
    });
    if (signals.has('info')) return ended('info', 'info');
    if (signals.has('mismatch')) return { type: 'fail', error: CAS_MISMATCH_ERROR };
    if (signals.has('absent')) {
      if (kind === 'read' || kind === 'contains')
        return { type: 'ok', value: kind === 'read' ? null : false };
      return ended(kind === 'cas' ? 'fail' : 'info', 'absent');
    }
    const failure = signals.get('fail');
    const error = signals.get('error');
    if (failure && (!error || this.#hadNoEffect(call, failure, errorText(error))))
      return ended('fail', 'fail');
    if (error) return ended('info', 'error');
    const unsuccessful = signals.get('unsuccessful');
    if (unsuccessful?.place === 'response' && kind === 'cas')
      return { type: 'fail', error: CAS_MISMATCH_ERROR };
    if (unsuccessful) return ended('fail', 'unsuccessful');
    const returned = result !== undefined && resultSignal === undefined ? result.value : undefined;
    if (this.#keepsValues) {
      // A flat record's `value` is the argument if other records of the function have a result besides it.
      const isArgument = result === undefined && this.#functionsWithResults.has(call.f);
      const value = returned !== undefined || isArgument ? returned : call.value;
      const isFlag = kind === 'cas' || kind === 'contains';
      if (returned !== undefined || !isFlag) return { type: 'ok', value };
    }
    const isWrite = kind === 'write' || kind === 'update';
    if (isWrite && this.#keptResults === 'flag' && returned !== undefined)
      return {
        type: 'ok',
        value: typeof returned === 'string' ? (parseBoolean(returned) ?? returned) : returned,
      };
    if (this.#isJudgedDelete(call))
      return { type: 'ok', value: returned === undefined ? call.value || undefined : returned };
    if (kind === 'write' && this.#keptResults === 'value' && (call.argument ?? null) !== null)
      return { type: 'ok', value: returned };
    return { type: 'ok', value: returnedValue(call, returned, signals.has('present')) };
  }

  /** Go writes "" for the argument of a function that has none. */
  #isJudgedDelete({ f, argument }: Call): boolean {
    return this.#keptResults === 'value' && !argument && /^(?:del|delete|remove)$/i.test(f);
  }

  #hadNoEffect({ kind }: Call, { name, normalizedName, value }: RecordField, error: string): boolean {
    // `type` is the field of Jepsen's format, in which `fail` promises that the operation had no effect.
    if (normalizedName === 'type') return true;
    if (kind === 'read' || kind === 'contains') return !saysOutcomeIsOpen(error);

    const status = typeof value === 'string' && parseBoolean(value) === undefined ? value : name;
    const outcome = outcomeOfFailure(error, /fail/i.test(status) && !this.#aliases.has(status));
    return (outcome === 'unclear' ? this.#resolveFailure?.({ status, error }) : outcome) === 'fail';
  }

  #statusOf(value: Json): Status | undefined {
    const alias = typeof value === 'object' ? undefined : this.#aliases.get(String(value));
    return alias === 'ok' || alias === 'fail' || alias === 'info' ? alias : statusWord(value);
  }

  #interpretField(field: RecordField, call: Call): OutcomeSignal | undefined {
    const { name, normalizedName, value } = field;
    const role = OUTCOME_ALIASES.get(this.#aliases.get(name) ?? '') ?? flagRole(normalizedName);
    if (role === 'ignore' || value === null || value === '') return undefined;
    const flag = parseBoolean(value);
    if (role !== undefined && flag !== undefined) return this.#flagSignal(role, flag, field, call);
    if ((role === 'fail' || role === 'info') && this.#aliases.has(name)) return role;
    if (isAcknowledgement(normalizedName) && flag !== undefined) return flag ? 'ok' : 'info';
    if (isErrorField(normalizedName)) {
      const isEmpty = flag === false || (typeof value === 'string' && NO_ERROR.test(value));
      const status = this.#statusOf(value);
      // "failed" as an error message does not promise that the operation had no effect.
      const isVague = status === 'fail' && !this.#aliases.has(String(value));
      return isEmpty ? undefined : status === undefined || isVague ? 'error' : status;
    }
    const usage = this.#usage.get(name)!;
    if (isStatusField(normalizedName) || usage.hasStatusWords) return this.#requiredStatus(field);
    const isCount = isCountField(normalizedName);
    if (usage.isHttp && !isCount) return this.#requiredStatus(field);
    if (looksLikeError(value))
      throw new FieldError(
        `the field ${name} has ${excerpt(value)}, which may be an error. Use --map info=${shellWord(name)} if an operation with text there may or may not have taken effect, fail=${shellWord(name)} if it did not, or --map ignore=${shellWord(name)}`,
      );
    if ((value === true || (flag === true && usage.isFlag && !isCount)) && usage.trueCount < this.#calls)
      throw new FieldError(
        `the field ${name} is ${String(value)} for some operations only, so it may be their outcome. Say what ${String(value)} means with --map ok=${shellWord(name)}, fail=${shellWord(name)} or info=${shellWord(name)}, or use --map ignore=${shellWord(name)}`,
      );
    return undefined;
  }

  #requiredStatus({ name, value }: RecordField): OutcomeSignal {
    const status = this.#statusOf(value);
    if (status !== undefined) return status;
    if (typeof value === 'boolean') return value ? 'ok' : 'unsuccessful';
    const code = typeof value === 'object' ? NaN : Number(value);
    if (code >= 200 && code < 300) return 'ok';
    // A status of 0 is success, as in exit codes, unless the user has mapped another number to success.
    if (code === 0 && ![...this.#aliases.values()].includes('ok')) return 'ok';
    if (looksLikeError(value)) return 'error';
    const word = typeof value === 'string' ? value : excerpt(value);
    const option = (outcome: string): string => shellWord(`${outcome}=${word}`);
    throw new FieldError(
      `unknown outcome ${excerpt(value)} in the field ${name}. Use --map ${option('ok')} if the operation took effect, ${option('fail')} if it did not, ${option('info')} if that is unknown, or --map ignore=${shellWord(name)}`,
    );
  }

  #flagSignal(role: FlagRole, flag: boolean, field: RecordField, { kind }: Call): OutcomeSignal | undefined {
    const isQuery = kind === 'read' || kind === 'contains';
    switch (role) {
      case 'fail':
      case 'info':
        return flag ? role : undefined;
      case 'found':
        return isQuery ? (flag ? 'present' : 'absent') : undefined;
      case 'swapped':
        return kind === 'cas' && !flag ? 'mismatch' : undefined;
      default:
        if (flag) return kind === 'contains' && field.place === 'response' ? 'present' : 'ok';
        if (field.place !== 'response' || kind === 'cas' || this.#aliases.has(field.name))
          return 'unsuccessful';
        return kind === 'other' ? 'unsuccessful' : this.#interpretFalseFlag(role, field, isQuery);
    }
  }

  /** Go writes `false` for a flag that a function never sets, and `Ok` often means that the key exists. */
  #interpretFalseFlag(role: FlagRole, { name }: RecordField, isQuery: boolean): OutcomeSignal | undefined {
    const { trueOnWrites, falseOnWrites } = this.#usage.get(name)!;
    if (trueOnWrites > 0) {
      if (!isQuery || role !== 'ok' || falseOnWrites > 0 || this.#hasFoundFlag) return 'unsuccessful';
      throw new FieldError(
        `${name} is false for this read. Use --map ok=${shellWord(name)} if the read failed, or --map found=${shellWord(name)} if it found nothing`,
      );
    }
    if (this.#hasFoundFlag && falseOnWrites > 0) return undefined;
    if (isQuery) return role === 'ok' && !this.#hasFoundFlag ? 'absent' : 'unsuccessful';
    if (falseOnWrites >= UNUSED_FLAG_THRESHOLD) return undefined;
    if (role !== 'ok') return 'unsuccessful';
    throw new FieldError(
      `${name} is false for every write. Use --map ok=${shellWord(name)} if the writes failed, or --map found=${shellWord(name)} if only reads set it`,
    );
  }

  /** Returns undefined if the field holds a returned value and not a status. */
  #resultSignal(result: RecordField, call: Call): OutcomeSignal | undefined {
    const { kind, value: other } = call;
    const { name, value } = result;
    if (kind === 'read' && this.#writtenStatusWords.has(value)) return undefined;
    const isWrite = kind === 'write' || kind === 'update';
    if (typeof value === 'boolean')
      return kind === 'write' &&
        !value &&
        !this.#keepsValues &&
        this.#keptResults !== 'flag' &&
        !this.#isJudgedDelete(call)
        ? 'unsuccessful'
        : undefined;
    if (typeof value !== 'string') return isWrite ? this.#statusOf(value) : undefined;
    const isStatusColumn = this.#usage.get(name)!.hasStatusWords && (kind !== 'read' || other !== undefined);
    if (isStatusColumn && value !== '' && kind !== 'other') return this.#requiredStatus(result);
    return this.#statusOf(value) ?? (isWrite && looksLikeError(value) ? 'error' : undefined);
  }
}

function returnedValue(
  { kind, value }: Call,
  result: Json | undefined,
  isPresent: boolean,
): Json | undefined {
  const returned = result === undefined ? value : result;
  switch (kind) {
    case 'write':
      return undefined;
    case 'update':
      return typeof returned === 'number' ? returned : undefined;
    case 'cas':
      return result ?? (typeof value === 'boolean' ? value : undefined);
    case 'contains':
      return result ?? (isPresent || (typeof value === 'boolean' ? value : undefined));
    default:
      return returned;
  }
}

function errorText({ name, value }: RecordField): string {
  return typeof value === 'string' ? value : `${name}: ${formatValue(value)}`;
}
