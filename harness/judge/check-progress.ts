/** Shows the progress of a long check as a status line on stderr. Prints nothing unless stderr is a terminal. */
export interface Progress {
  read(history: string, bytes: number): void;
  /** Reports how many keys have a verdict. */
  checked(history: string, decided: number, keys: number): void;
  /** Clears the status line. Call before writing other output. */
  clear(): void;
}

/** The CLI's output. */
interface Terminal {
  readonly isTerminal: boolean;
  /** Overwrites the status line. An empty string removes the line. */
  status(text: string): void;
}

const EVERY_MS = 200;

export function progressOf(terminal: Terminal): Progress {
  if (!terminal.isTerminal || process.env['CI'])
    return { read: () => {}, checked: () => {}, clear: () => {} };
  const start = performance.now();
  let last = start;
  let shown = false;
  let again: NodeJS.Timeout | undefined;
  const show = (text: string): void => {
    if (performance.now() - last < EVERY_MS) return;
    last = performance.now();
    shown = true;
    terminal.status(text);
  };
  return {
    read: (history, bytes) => show(`${history}: ${(bytes / 2 ** 20).toFixed(0)} MiB read`),
    checked(history, decided, keys) {
      const tell = (): void => {
        const seconds = ((performance.now() - start) / 1000).toFixed(0);
        show(`${history}: ${decided} of ${keys} keys decided, ${seconds} s`);
      };
      tell();
      // Keep refreshing, because no updates arrive while worker threads search the hardest keys.
      clearInterval(again);
      again = setInterval(tell, 1000).unref();
    },
    clear() {
      clearInterval(again);
      if (shown) terminal.status('');
      shown = false;
    },
  };
}
