// PouchDB's replication over HTTP. Its own server needs files, so n1 serves the few routes of CouchDB that replication uses.
import { defineSystem } from 'faultline';
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import overHttp from 'pouchdb-adapter-http';
import inMemory from 'pouchdb-adapter-memory';
import PouchDB from 'pouchdb-core';
import replication from 'pouchdb-replication';

for (const plugin of [overHttp, inMemory, replication]) PouchDB.plugin(plugin);
const db = new PouchDB('sets', { adapter: 'memory' });

async function answer(request) {
  const { pathname, searchParams } = new URL(request.url, 'http://n1');
  const path = decodeURIComponent(pathname).replace(/^\/(sets\/?)?/, '');
  const body = request.method === 'GET' ? undefined : await json(request);

  if (path === '') return db.info();
  if (path === '_changes') return db.changes({ since: Number(searchParams.get('since')), style: 'all_docs' });
  if (path === '_revs_diff') return db.revsDiff(body);
  if (path === '_bulk_docs') return db.bulkDocs(body);
  if (path === '_bulk_get') return db.bulkGet({ ...body, revs: true });
  return body === undefined ? db.get(path) : db.put(body);
}

async function serve(request, response) {
  const result = await answer(request).catch((error) => {
    response.statusCode = error.status ?? 500;
    return { error: error.name };
  });
  response.end(JSON.stringify(result));
}

async function keepInSync() {
  for (; ; await sleep(300)) {
    await db.replicate.to('http://n1/sets').catch(console.log);
    await db.replicate.from('http://n1/sets').catch(console.log);
  }
}

export default defineSystem(({ id }) => {
  if (id === 'n1') createServer(serve).listen(80);
  else keepInSync();

  return {
    operations: {
      async add({ key, value }) {
        await db.post({ key, value });
      },
      async read({ key }) {
        const { rows } = await db.allDocs({ include_docs: true });
        return rows.flatMap(({ doc }) => (doc.key === key ? doc.value : []));
      },
    },
  };
});
