/**
 * Connects a screen to Ink, which reads keys, manages the view's subscription and restores stdin on exit. Ink draws
 * nothing; `painter.ts` explains why.
 */
import { render, useInput } from 'ink';
import { useLayoutEffect, useSyncExternalStore } from 'react';
import { keyNames } from './keys.ts';
import type { Screen } from './screen.ts';

/** Starts Ink for a screen that is already open. Returns a function that stops it. */
export function liveScreen(screen: Screen): () => void {
  // In `debug` mode Ink writes only the rendered output, which is empty here.
  const options = { debug: true, exitOnCtrlC: false, patchConsole: false };
  const ink = render(<LiveScreen screen={screen} />, options);
  return () => ink.unmount();
}

function LiveScreen({ screen }: { readonly screen: Screen }): null {
  const { view } = screen;
  const version = useSyncExternalStore(view.subscribe, view.version);
  useInput((input, key) => {
    const names = keyNames(input, key);
    if (view.text !== undefined && names.length !== 1) view.text(input);
    else for (const name of names) view.key(name);
  });
  useLayoutEffect(() => screen.draw(), [screen, version]);
  return null;
}
