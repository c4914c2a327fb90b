/** Imports a user's code without letting the channels that it opens keep the process alive. */
import { createHook } from 'node:async_hooks';

export async function withUnreferencedChannels<T>(load: () => Promise<T>): Promise<T> {
  const handles: { unref?(): void }[] = [];
  const hook = createHook({
    init: (_, type, __, handle) =>
      void ((type === 'MESSAGEPORT' || type === 'UDPWRAP') && handles.push(handle)),
  }).enable();

  try {
    return await load();
  } finally {
    hook.disable();
    for (const handle of handles) handle.unref?.();
  }
}
