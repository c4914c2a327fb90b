/** The history is ambiguous or cannot be checked as requested. The message says which option to pass. */
export class AmbiguousHistoryError extends Error {}
