/** The line on which a long command shows its progress. */
import { makeCommandsRunnable } from './own-name.ts';

/** The part of the CLI's output that a status line needs. */
export interface StatusOutput {
  readonly isTerminal: boolean;
  line(text: string): void;
  /** Overwrites the current line. An empty string erases it. */
  status(text: string): void;
}

export interface StatusLine {
  /** Sets the text. It is computed only when it is drawn, so frequent calls are cheap. */
  show(text: (elapsedMs: number) => string): void;
  /** Erases the line until the next `show`. Call this before printing anything else, and at the end. */
  clear(): void;
}

export interface StatusOptions {
  /** The interval of ordinary lines in a log or in CI, where no line can be overwritten. Defaults to printing none. */
  readonly logEveryMs?: number;
  /** Whether to overwrite one line. Defaults to true on a terminal outside CI. */
  readonly overwritesLine?: boolean;
  readonly now?: () => number;
}

const MIN_LIVE_INTERVAL_MS = 100;
/** A live line is also redrawn without a call of `show`, so that its times advance during slow work. */
const REDRAW_EVERY_MS = 500;

export function statusLine(
  terminal: StatusOutput,
  {
    logEveryMs = Infinity,
    overwritesLine = terminal.isTerminal && !process.env['CI'],
    now = () => performance.now(),
  }: StatusOptions = {},
): StatusLine {
  const start = now();
  let last = start;
  let isShown = false;
  let current: (elapsedMs: number) => string = () => '';
  let timer: NodeJS.Timeout | undefined;
  const drawIfDue = (): void => {
    if (now() - last < (overwritesLine ? MIN_LIVE_INTERVAL_MS : logEveryMs)) return;
    last = now();
    isShown = overwritesLine;
    if (overwritesLine) terminal.status(makeCommandsRunnable(current(last - start)));
    else terminal.line(current(last - start));
  };
  return {
    show(text) {
      current = text;
      if (overwritesLine) timer ??= setInterval(drawIfDue, REDRAW_EVERY_MS).unref();
      drawIfDue();
    },
    clear() {
      clearInterval(timer);
      timer = undefined;
      if (isShown) terminal.status('');
      isShown = false;
    },
  };
}
