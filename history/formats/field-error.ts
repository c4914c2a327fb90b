/** An invalid field of an op. The file parser adds the line number. */
export class FieldError extends Error {}

/** Ends the message about a field, if the record lacks it. */
export const otherNameAdvice = (found: unknown, role: string): string =>
  found === undefined ? `; if another field has it, pass --fields ${role}=FIELD` : '';
