// RxDB's WebSocket replication, with n1 as the server.
import { defineSystem } from 'faultline';
import { createRxDatabase } from 'rxdb';
import { replicateWithWebsocketServer, startWebsocketServer } from 'rxdb/plugins/replication-websocket';
import { getRxStorageMemory } from 'rxdb/plugins/storage-memory';

const properties = { element: { type: 'string', maxLength: 20 }, set: { type: 'string' } };
const schema = { version: 0, type: 'object', primaryKey: 'element', properties };

export default defineSystem(async ({ id }) => {
  const database = await createRxDatabase({
    name: 'sets',
    storage: getRxStorageMemory(),
    multiInstance: false,
  });
  const { elements: collection } = await database.addCollections({ elements: { schema } });

  if (id === 'n1') startWebsocketServer({ database, port: 80 });
  else
    replicateWithWebsocketServer({ collection, url: 'ws://n1', replicationIdentifier: 'sets', live: true });

  return {
    operations: {
      async add({ key, value }) {
        await collection.insert({ element: `${value} ${key}`, set: key });
      },
      async read({ key }) {
        const documents = await collection.find({ selector: { set: key } }).exec();
        return documents.map(({ element }) => parseInt(element));
      },
    },
  };
});
