// TinyBase's WebSocket synchronizer. n1 relays between the clients, and is one of them.
import { defineSystem } from 'faultline';
import { setTimeout as sleep } from 'node:timers/promises';
import ReconnectingWebSocket from 'reconnecting-websocket';
import { createMergeableStore } from 'tinybase';
import { createWsSynchronizer } from 'tinybase/synchronizers/synchronizer-ws-client';
import { createWsServer } from 'tinybase/synchronizers/synchronizer-ws-server';
import { WebSocket, WebSocketServer } from 'ws';

const ROOM = 'ws://n1/sets';

async function keepSynchronizer(store) {
  const socket = new ReconnectingWebSocket(ROOM, [], { WebSocket });
  await new Promise((resolve) => socket.addEventListener('open', resolve));

  const synchronizer = await createWsSynchronizer(store, socket);
  socket.addEventListener('open', async () => (await synchronizer.load()).save());
  await synchronizer.startSync();
}

async function renewSynchronizer(store) {
  for (; ; await sleep(500)) {
    const socket = new WebSocket(ROOM).on('error', console.log);
    const closed = new Promise((resolve) => socket.on('close', resolve));
    const synchronizer = await createWsSynchronizer(store, socket).catch(console.log);

    await synchronizer?.startSync();
    await closed;
    await synchronizer?.destroy();
  }
}

export default defineSystem({
  options: {
    renew: { about: 'create a synchronizer for each connection', kind: 'flag', default: false, fixed: true },
  },
  node({ id, options }) {
    if (id === 'n1') createWsServer(new WebSocketServer({ port: 80 }));
    const store = createMergeableStore();
    (options.renew ? renewSynchronizer : keepSynchronizer)(store);

    return {
      operations: {
        add: ({ key, value }) => void store.setRow(key, `${value}`, { isPresent: true }),
        read: ({ key }) => store.getSortedRowIds(key).map(Number),
      },
    };
  },
});
