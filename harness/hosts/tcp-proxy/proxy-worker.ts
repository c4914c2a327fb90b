/** Worker thread of the link proxy. */
import { parentPort, workerData } from 'node:worker_threads';
import { connect } from '../../../platform/node/rpc.ts';
import type { ProxyApi, ProxyOptions, ProxyOwner } from './proxy-protocol.ts';
import { ProxyServer } from './switchboard.ts';

if (parentPort === null) throw new Error('the proxy runs in a worker thread');
const proxyServer = new ProxyServer(
  workerData as ProxyOptions,
  (node) => void hostPeer.emit('stranger', node),
);
const hostPeer = connect<ProxyOwner, ProxyApi>(parentPort, {
  calls: {
    listen: () => proxyServer.listen(),
    apply: (command) => proxyServer.execute(command),
    takeMessages: () => proxyServer.takeMessages(),
    holdAt: async (id, moment) => ({
      node: await proxyServer.moments.wait(id, moment),
      kinds: proxyServer.moments.sends.kinds,
    }),
    release: (id) => proxyServer.moments.release(id),
  },
});
