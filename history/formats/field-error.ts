/** An invalid field of an op. The file parser adds the line number. */
export class FieldError extends Error {}
