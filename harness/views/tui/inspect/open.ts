/** Runs the inspector on this terminal until the user quits. */
import { loadInk } from '../load-ink.ts';
import { Inspector } from './inspector.ts';
import type { Pane, PaneHost } from './panes/pane.ts';

const SIGNALS = ['SIGTERM', 'SIGHUP', 'SIGINT'] as const;

/**
 * `first` creates the initial pane; if it throws, the terminal is left untouched. Resolves when the inspector closes,
 * with the signal that closed it, if any. If a pane throws, restores the terminal and rejects.
 */
export async function openInspector(first: (host: PaneHost) => Pane): Promise<NodeJS.Signals | undefined> {
  const { showLines } = await loadInk();
  const ending: { finish?: (done: () => void) => void } = {};
  const inspector = new Inspector({
    send: (text) => void process.stdout.write(text),
    onClosed: () => ending.finish?.(() => undefined),
  });
  inspector.open(first(inspector));
  return new Promise((resolve, reject) => {
    let isOver = false;
    const finish = (done: () => void): void => {
      if (isOver) return;
      isOver = true;
      for (const signal of SIGNALS) process.off(signal, onSignal);
      closeScreen();
      inspector.end();
      done();
    };
    // Ink's own listener runs next, and ends the process if it finds no other.
    const onSignal = (signal: NodeJS.Signals): void => queueMicrotask(() => finish(() => resolve(signal)));
    ending.finish = () => finish(() => resolve(undefined));
    for (const signal of SIGNALS) process.on(signal, onSignal);
    const closeScreen = showLines(inspector, (error) => finish(() => reject(error as Error)));
  });
}
