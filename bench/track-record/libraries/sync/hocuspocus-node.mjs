// An editor of Hocuspocus. n1 also runs the server.
import { HocuspocusProvider } from '@hocuspocus/provider';
import { WebSocket } from 'ws';

export async function startEditor(id, serverHost) {
  if (id === 'n1') {
    const { Server } = await import('@hocuspocus/server');
    await new Server({ quiet: true }).listen(1234);
  }
  const { document } = new HocuspocusProvider({
    url: `ws://${serverHost}:1234`,
    name: 'sets',
    WebSocketPolyfill: WebSocket,
  });

  return {
    add: ({ key, value }) => document.getArray(key).push([value]),
    read: ({ key }) => document.getArray(key).toJSON(),
  };
}
