/** A malformed history file in any format, with the position of the error. */
export class HistoryFormatError extends Error {
  readonly file: string;
  readonly line: number;
  readonly column: number;
  constructor(file: string, line: number, column: number, expected: string) {
    super(`${file}:${line}:${column}: ${expected}`);
    this.name = 'HistoryFormatError';
    this.file = file;
    this.line = line;
    this.column = column;
  }
}

/** A last line that a killed writer left unfinished. */
export interface TornLine {
  readonly line: number;
  readonly text: string;
}

/** No history was found at the given path. */
export class NoHistoryError extends HistoryFormatError {
  constructor(message: string) {
    super('', 1, 1, '');
    this.name = 'NoHistoryError';
    this.message = message;
  }
}
