/** How far a long check is, on a terminal's stderr: a line that is written over, and nothing elsewhere. */
export interface Progress {
  read(history: string, bytes: number): void;
  /** How many keys have their verdict. */
  checked(history: string, decided: number, keys: number): void;
  /** Reports a verdict early, on a line of its own. */
  decided?(history: string, verdict: string): void;
  /** Before anything else is written. */
  clear(): void;
}

/** What the command line writes to. */
interface Terminal {
  readonly isTerminal: boolean;
  /** Writes over the line before; an empty one takes it away. */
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
      // While threads search the hardest keys nothing else is heard for long.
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
