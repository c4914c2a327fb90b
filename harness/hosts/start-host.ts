/** Starts a host so that a failed start leaves nothing running. */
import type { Host } from './host.ts';

/** Resolves with the host once it has started. If that fails, stops the host before it rejects. */
export async function startOrCleanUp(host: Host & { start(): Promise<void> }): Promise<Host> {
  try {
    await host.start();
    return host;
  } catch (error) {
    await host.stop();
    throw error;
  }
}
