// Logux's log of actions, which the clients sync with n1.
import * as logux from '@logux/core';
import { defineSystem } from 'faultline';
import { WebSocket, WebSocketServer } from 'ws';

export default defineSystem(({ id }) => {
  const log = new logux.Log({ nodeId: id, store: new logux.MemoryStore() });
  const actions = [];
  log.on('preadd', (_, meta) => meta.reasons.push('keep'));
  log.on('add', (action) => actions.push(action));

  if (id === 'n1') {
    const serve = (socket) =>
      new logux.ServerNode(id, log, new logux.ServerConnection(socket)).catch(console.log);
    new WebSocketServer({ port: 80 }).on('connection', serve);
  } else {
    const connection = new logux.Reconnect(new logux.WsConnection('ws://n1', WebSocket), {
      minDelay: 100,
      maxDelay: 500,
    });
    new logux.ClientNode(id, log, connection).catch(console.log);
    connection.connect();
  }

  return {
    operations: {
      async add({ key, value }) {
        await log.add({ type: 'add', key, value });
      },
      read: ({ key }) => actions.flatMap((action) => (action.key === key ? action.value : [])).sort(),
    },
  };
});
