/**
 * The interface shared by the EDN and JSON readers, which read chunked text one form (map, list, number, …) at a time.
 */

export interface FormReader<Form> {
  /** The current offset in the text. */
  at: number;
  /** Skips whitespace between forms. Returns the next character, or undefined at the end. */
  peekCharacter(): string | undefined;
  form(): Form;
}

/** The text ended inside a form. The caller retries from the start of the form with more text. */
export class IncompleteForm extends Error {}

/** A syntax error. `at` is an offset in the reader's text. */
export class FormError extends Error {
  readonly at: number;
  constructor(at: number, message: string) {
    super(message);
    this.at = at;
  }
}
