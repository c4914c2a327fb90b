/** Which error replies guarantee that a command had no effect; README.md gives the sources. */
import { shortLine, type Outcome } from '../kit/outcome.ts';

/** The server sends these errors instead of executing the command. */
const DEFINITE_ERRORS =
  /^(READONLY|NOREPLICAS|MISCONF|OOM|LOADING|MASTERDOWN|BUSY|NOAUTH|NOPERM|MOVED|ASK|TRYAGAIN|CLUSTERDOWN|NOSCRIPT)\b/;
/**
 * A script that fails keeps its earlier writes. These two conditions cannot change while a script runs, so they stop
 * its first write. Redis 6 nests the code in the message.
 */
const REJECTED_IN_SCRIPT = /(?:^|-)(READONLY|NOREPLICAS) /;

/** Stands for the null reply of an EXEC that did nothing, because a watched key had changed. */
export const EXEC_CONFLICT = 'conflict';

export function outcomeOfError(message: string): Outcome {
  if (message === EXEC_CONFLICT) return { kind: 'declined', error: EXEC_CONFLICT };
  const code = (/user_(script|function)/.test(message) ? REJECTED_IN_SCRIPT : DEFINITE_ERRORS).exec(
    message,
  )?.[1];
  return code === undefined ? { kind: 'error', error: shortLine(message) } : { kind: 'refused', error: code };
}
