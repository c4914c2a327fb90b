/**
 * Shows a view full screen until it is closed. The first frame is drawn immediately. Keyboard input starts once Ink and
 * React are loaded, which takes about half a second.
 */
import { Screen, type View } from './screen.ts';

export interface FullScreen {
  /** Restores the terminal. Safe to call more than once. */
  close(): void;
}

/** Shows `view` full screen. Calls `onBroken` with any error that prevents the view from being shown. */
export function openFullScreen(view: View, onBroken: (error: unknown) => void): FullScreen {
  const screen = new Screen(view, onBroken);
  let isOpen = true;
  let end = view.subscribe(() => screen.draw());
  screen.open();
  loadInk().then(({ liveScreen }) => {
    if (!isOpen) return;
    end();
    end = liveScreen(screen);
  }, onBroken);
  return {
    close() {
      if (!isOpen) return;
      isOpen = false;
      end();
      screen.close();
    },
  };
}

/** Imports Ink in production mode. React reads `NODE_ENV` at import time and is much slower in development mode. */
async function loadInk(): Promise<typeof import('./live-screen.tsx')> {
  const { NODE_ENV } = process.env;
  process.env['NODE_ENV'] = NODE_ENV ?? 'production';
  try {
    return await import('./live-screen.tsx');
  } finally {
    if (NODE_ENV === undefined) delete process.env['NODE_ENV'];
  }
}
