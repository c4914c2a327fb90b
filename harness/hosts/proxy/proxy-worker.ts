/** Worker thread of the link proxy. Executes the host thread's commands one at a time. */
import { parentPort, workerData } from 'node:worker_threads';
import type { ProxyMessage, ProxyOptions, ProxyRequest } from './proxy-protocol.ts';
import { Switchboard } from './switchboard.ts';

if (parentPort === null) throw new Error('the proxy runs in a worker thread');
const port = parentPort;
const switchboard = new Switchboard(workerData as ProxyOptions, (node) => answer({ kind: 'stranger', node }));

port.on('message', ({ id, command }: ProxyRequest) => {
  try {
    if (command.kind === 'messages') {
      const kept = switchboard.takeMessages();
      port.postMessage(
        { kind: 'messages', id, kept } satisfies ProxyMessage,
        kept.halves.map(({ buffer }) => buffer),
      );
    } else answer({ kind: 'done', id, counters: switchboard.obey(command) });
  } catch (error) {
    answer({ kind: 'refused', id, reason: error instanceof Error ? error.message : String(error) });
  }
});
answer({ kind: 'ready', entrances: await switchboard.listen() });

function answer(message: ProxyMessage): void {
  port.postMessage(message);
}
