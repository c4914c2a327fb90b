/** Parses JSON histories other than JSON lines: an array, or objects that span several lines. */
import type { Json } from '../../op.ts';
import { FormsParser } from '../forms-parser.ts';
import { JsonReader } from './json-reader.ts';
import type { ParserOptions } from '../parser.ts';
import { RecordConverter } from '../records.ts';

/** The size limit of a wrapper object around a history, which must be read as one string. */
const MAX_WRAPPER_BYTES = 2 ** 28;
/** Matches the start of a wrapper object: no nested object precedes the array of ops. */
export const WRAPPER_START = /^\s*\{[^{}]{0,4096}:\s*\[\s*\{/;

export class JsonParser extends FormsParser<Json> {
  protected readonly listBrackets = { '[': ']' };
  readonly #records: RecordConverter;
  readonly #starts = new WeakMap<object, number>();

  constructor(options: ParserOptions) {
    super(options);
    this.#records = new RecordConverter(options);
  }

  protected createReader(text: string, final: boolean): JsonReader {
    return Object.assign(new JsonReader(text, 0, final), { starts: this.#starts });
  }

  protected handleForm(form: Json, line: number, lineAt: (offset: number) => number): void {
    this.#records.pushForm(form, line, (record) => lineAt(this.#starts.get(record as object)!));
  }

  protected finish(): void {
    this.#records.end();
  }

  protected override oversizedFormMessage(text: string): string | undefined {
    if (!WRAPPER_START.test(text)) return super.oversizedFormMessage(text);
    if (text.length <= MAX_WRAPPER_BYTES) return undefined;
    return `expected a list inside an object to have at most ${MAX_WRAPPER_BYTES} bytes: write one op a line (jq -c '.history[]')`;
  }
}
