// automerge-repo's WebSocket adapters, with n1 as the server. Every node imports the same first version of the document.
import * as Automerge from '@automerge/automerge';
import { parseAutomergeUrl, Repo, stringifyAutomergeUrl } from '@automerge/automerge-repo';
import * as adapters from '@automerge/automerge-repo-network-websocket';
import { defineSystem } from 'faultline';
import { WebSocketServer } from 'ws';

const { documentId } = parseAutomergeUrl(stringifyAutomergeUrl(new Uint8Array(16)));

export default defineSystem(({ id }) => {
  const adapter =
    id === 'n1'
      ? new adapters.WebSocketServerAdapter(new WebSocketServer({ port: 80 }))
      : new adapters.WebSocketClientAdapter('ws://n1');
  const first = Automerge.change(Automerge.init({ actor: 'aa' }), { time: 0 }, (doc) => (doc.elements = []));
  const handle = new Repo({ network: [adapter] }).import(Automerge.save(first), { docId: documentId });

  return {
    operations: {
      add: ({ key, value }) => handle.change((doc) => doc.elements.push({ key, value })),
      read: ({ key }) =>
        handle.doc().elements.flatMap((element) => (element.key === key ? element.value : [])),
    },
  };
});
