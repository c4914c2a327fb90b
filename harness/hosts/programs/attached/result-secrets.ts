/** Hides the secrets of a running system in what its clients return, without changing the workload's own values. */
import { isList, isObject } from '../../../../history/json.ts';
import type { Completion, Invocation, Json } from '../../../../systems/contract.ts';

/** The names of the members of results, such as the events of a stream. */
const RESULT_FIELD_NAMES = ['position', 'key', 'value', 'progress', 'ended', 'oldest'];

/**
 * A short password may occur in a value that the workload wrote. Hiding it there would make a correct read look wrong,
 * and the history has that value anyway. So text that consists of written values is kept.
 */
export class ResultRedactor {
  readonly #redact: (text: string) => string;
  readonly #writtenTexts = new Set(RESULT_FIELD_NAMES);
  #maxWrittenLength = Math.max(...RESULT_FIELD_NAMES.map(({ length }) => length));

  constructor(redact: (text: string) => string) {
    this.#redact = redact;
  }

  /** Call for each invocation, before any result can contain its values. */
  onInvocation({ key = '', value = null }: Invocation): void {
    mapTexts([key, value], (text) => {
      this.#writtenTexts.add(text);
      this.#maxWrittenLength = Math.max(this.#maxWrittenLength, text.length);
      return text;
    });
  }

  /** Changes the completion in place, because a copy would lack its trace. */
  redactCompletion(completion: Completion): Completion {
    const { error, value, trace } = completion;
    const hide = (result: Json): Json => mapTexts(result, (text) => this.#redactUnlessWritten(text));
    for (const statement of trace?.statements ?? [])
      Object.assign(
        statement,
        statement.error !== undefined && { error: this.#redact(statement.error) },
        statement.rows !== undefined && { rows: hide(statement.rows) },
      );
    return Object.assign(
      completion,
      error !== undefined && { error: this.#redact(error) },
      value !== undefined && { value: hide(value) },
    );
  }

  #redactUnlessWritten(text: string): string {
    const hidden = this.#redact(text);
    return hidden === text || this.#isWritten(text) ? text : hidden;
  }

  /** Whether the text is a sequence of written values, as appends produce. */
  #isWritten(text: string): boolean {
    const ends = new Set([0]);
    for (const start of ends)
      for (let end = start + 1; end <= Math.min(text.length, start + this.#maxWrittenLength); end++)
        if (this.#writtenTexts.has(text.slice(start, end))) ends.add(end);
    return ends.has(text.length);
  }
}

/** Applies `change` to every string in a value, including the names of members. */
export function mapTexts(value: Json, change: (text: string) => string): Json {
  if (typeof value === 'string') return change(value);
  if (isList(value)) return value.map((item) => mapTexts(item, change));
  if (!isObject(value)) return value;
  return Object.fromEntries(
    Object.entries(value).map(([name, member]) => [change(name), mapTexts(member, change)]),
  );
}
