/** Which error replies guarantee that a command had no effect; README.md gives the sources. */
import { shortLine, type Outcome } from '../kit/outcome.ts';

/** The server sends these errors instead of executing the command. */
const REJECTED =
  /^(READONLY|NOREPLICAS|MISCONF|OOM|LOADING|MASTERDOWN|BUSY|NOAUTH|NOPERM|MOVED|ASK|TRYAGAIN|CLUSTERDOWN)\b/;
/**
 * A script that fails keeps its earlier writes. These two conditions cannot change while a script runs, so they stop
 * its first write. Redis 6 nests the code in the message.
 */
const REJECTED_IN_SCRIPT = /(?:^|-)(READONLY|NOREPLICAS) /;

export function outcomeOfError(message: string): Outcome {
  const code = (message.includes('user_script') ? REJECTED_IN_SCRIPT : REJECTED).exec(message)?.[1];
  return code === undefined ? { kind: 'error', error: shortLine(message) } : { kind: 'refused', error: code };
}
