/** Shows the progress of a long check as a status line on stderr. Prints nothing unless stderr is a terminal. */
import { statusLine, type StatusOutput } from '../../platform/text/status-line.ts';

export interface Progress {
  read(history: string, bytes: number): void;
  /** Reports how many keys have a verdict. */
  reportDecidedKeys(history: string, decided: number, keys: number): void;
  /** Clears the status line. Call before writing other output. */
  clear(): void;
}

export function createProgress(terminal: StatusOutput): Progress {
  const status = statusLine(terminal);
  return {
    read: (history, bytes) => status.show(() => `${history}: ${(bytes / 2 ** 20).toFixed(0)} MiB read`),
    reportDecidedKeys: (history, decided, keys) =>
      status.show((ms) => `${history}: ${decided} of ${keys} keys decided, ${(ms / 1000).toFixed(0)} s`),
    clear: status.clear,
  };
}
