/**
 * Parses EDN histories: a vector or list of op maps (Jepsen, Knossos), or one map per line (Porcupine's tests). Ops may
 * be printed as records, `#jepsen.history.Op{…}`.
 */
import type { Json } from '../../op.ts';
import { EdnReader } from './edn-reader.ts';
import { exactJson, isKeyword, type Edn } from './edn-value.ts';
import { FieldError } from '../field-error.ts';
import { FormsParser } from '../forms-parser.ts';
import { parseMoment } from '../moment.ts';
import { OpMaker, type OpFields } from '../op-maker.ts';
import { OpSorter } from '../order.ts';
import { HistoryFormatError } from '../../malformed.ts';
import { AssignedFields } from '../assigned-fields.ts';
import { isRemark } from '../call.ts';
import { assignValue, FieldLookup, type RecordField } from '../members.ts';
import type { ParserOptions } from '../parser.ts';
import { parseIndex } from '../records.ts';

const OP_FIELDS = ['process', 'type', 'f', 'value', 'node', 'error', 'index', 'time'];
const OP_TAG = /(^|[./])Op$/;

export class EdnParser extends FormsParser<Edn> {
  protected readonly listBrackets = { '[': ']', '(': ')' };
  readonly #opMaker: OpMaker;
  readonly #opSorter: OpSorter;
  readonly #assigned: AssignedFields;

  constructor(options: ParserOptions) {
    super(options);
    this.#assigned = new AssignedFields(options.fields);
    this.#opMaker = new OpMaker(options.key);
    this.#opSorter = new OpSorter(options);
  }

  protected createReader(text: string, final: boolean): EdnReader {
    return new EdnReader(text, 0, final);
  }

  protected handleForm(form: Edn, line: number): void {
    const { key, fields, facts } = this.options;
    const keyName = key.from === 'member' ? key.name : undefined;
    const op = new OpForm();
    const set = (name: string, value: Json): void => {
      if (name === keyName) op.key = value;
      if (name !== keyName || OP_FIELDS.includes(name)) op.set(name, value);
    };
    const items = opKeysAndValues(form);
    const entries: [string, Json][] = [];
    for (let i = 0; i < items.length; i += 2) {
      const name = items[i]!;
      if (!isKeyword(name)) continue;
      if (fields === undefined) set(name.name, exactJson(items[i + 1]!));
      else entries.push([name.name, exactJson(items[i + 1]!)]);
    }
    if (fields !== undefined) {
      const { result, ...renamed } = this.#assigned.rename(Object.fromEntries(entries));
      for (const [name, value] of Object.entries(renamed)) set(name, value);
      if (result !== undefined) set(this.#assigned.hasResult ? 'value' : 'result', result);
    }

    const others = op.otherMembers && Object.fromEntries(op.otherMembers);
    if (
      op.process === undefined &&
      op.f === undefined &&
      op.value === undefined &&
      isRemark(new FieldLookup(others ?? {}))
    ) {
      facts.addHeader(others ?? {});
      return facts.addSkipped(line);
    }
    const unused = others && this.#unusedFields(op, new FieldLookup(others), keyName);
    const made = this.#opMaker.createOp(op);
    if (unused !== undefined) facts.addUnused(unused, made.type !== 'invoke');
    if (made.type === 'ok' && unused !== undefined) facts.addAnswer(made.f, made.value != null, unused);
    this.#opSorter.push(made, parseIndex(op.index), parseMoment(op.time), line);
  }

  /** Throws `FieldError` if the key or value is missing and another field may hold it under a different name. */
  #unusedFields(op: OpForm, others: FieldLookup, keyName: string | undefined): readonly RecordField[] {
    if (keyName === 'key' && op.key === undefined) others.key('key');
    if (op.value === undefined && !this.#assigned.hasResult) others.value(assignValue(op.type));
    return others.fields().reverse();
  }

  protected finish(): void {
    const { problem } = this.#assigned;
    if (problem !== undefined) throw new HistoryFormatError(this.options.file, 1, 1, problem);
    this.#opSorter.end();
  }
}

/** Collects the fields of an op by keyword. */
class OpForm implements OpFields {
  process: Json | undefined = undefined;
  type: Json | undefined = undefined;
  f: Json | undefined = undefined;
  value: Json | undefined = undefined;
  key: Json | undefined = undefined;
  node: Json | undefined = undefined;
  error: Json | undefined = undefined;
  index: Json | undefined = undefined;
  time: Json | undefined = undefined;
  isFinal = false;
  isRebalanced = false;
  otherMembers: (readonly [name: string, value: Json])[] | undefined;

  set(name: string, value: Json): void {
    switch (name) {
      case 'process':
      case 'type':
      case 'f':
      case 'value':
      case 'node':
      case 'error':
      case 'index':
      case 'time':
        this[name] = value;
        return;
      case 'final?':
      case 'seek-to-beginning?':
        this.isFinal ||= value === true;
        return;
      case 'rebalance-log':
        this.isRebalanced = value !== null;
        return;
      case 'key':
        return;
      default:
        (this.otherMembers ??= []).push([name, value]);
    }
  }
}

/** Returns the op map's alternating keys and values. */
function opKeysAndValues(form: Edn): readonly Edn[] {
  const map = isTagged(form) && OP_TAG.test(form.tag) ? form.value : form;
  if (map === null || typeof map !== 'object' || !('kind' in map) || map.kind !== 'map')
    throw new FieldError('expected an op: a map with :process, :type, :f and :value');
  return map.items;
}

function isTagged(form: Edn): form is Extract<Edn, { kind: 'tagged' }> {
  return form !== null && typeof form === 'object' && 'kind' in form && form.kind === 'tagged';
}
