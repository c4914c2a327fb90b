/** The errors of operations and calls, and what each says about its outcome. */

import { errorText } from '../programs/kit/outcome.ts';

/** Throw this from an operation that has had no effect and never will. The client then tries another node. */
export class Refused extends Error {
  override readonly name = 'Refused';
  readonly definite = true;
}

/** A call has failed. Its handler may have run nevertheless. */
export class CallError extends Error {
  override readonly name = 'CallError';
  /** `timeout` if no answer arrived, `refused` if the handler threw a `Refused`, and `error` if it threw anything else. */
  readonly reason: 'timeout' | 'refused' | 'error';

  constructor(message: string, reason: CallError['reason']) {
    super(message);
    this.reason = reason;
  }
}

/** The node has misused its interface, which ends it. */
export class UsageError extends Error {
  override readonly name = 'UsageError';
}

export const isDefinite = (error: unknown): boolean => (error as Partial<Refused> | null)?.definite === true;

/** A `TypeError` keeps its name, by which the verdict points out a likely mistake. */
export const describeError = (error: unknown): string =>
  (error instanceof TypeError ? 'TypeError: ' : '') + errorText(error);

/** These errors are never an expected outcome. As one, a failed assertion would go unnoticed. */
export function isProgrammingError(error: unknown): boolean {
  return error instanceof Error && ['AssertionError', 'ReferenceError', 'UsageError'].includes(error.name);
}
