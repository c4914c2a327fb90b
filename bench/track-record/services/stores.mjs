// Lists of integers over HTTP, in the npm package that STORE names.
import { createServer } from 'node:http';

const STORES = {
  async lowdb() {
    const db = await (await import('lowdb/node')).JSONFilePreset('db.json', {});
    return {
      add: (key, value) => db.update((data) => (data[key] ??= []).push(value)),
      read: (key) => db.data[key] ?? [],
    };
  },
  async 'node-json-db'() {
    const { JsonDB, Config } = await import('node-json-db');
    const db = new JsonDB(new Config('db', true, false, '/', true));
    await db.load();
    return {
      add: (key, value) => db.push(`/${key}[]`, value),
      read: async (key) => (await db.getData('/'))[key] ?? [],
    };
  },
  async nedb() {
    const db = new (await import('@seald-io/nedb')).default({ filename: 'db.json' });
    await db.loadDatabaseAsync();
    return {
      add: (key, value) => db.insertAsync({ key, value }),
      read: async (key) => (await db.findAsync({ key })).map(({ value }) => value),
    };
  },
};

const store = await STORES[process.env.STORE]();
createServer(async ({ method, url }, response) => {
  const [, key, value] = url.split('/');
  if (method === 'POST') await store.add(key, Number(value));
  response.end(JSON.stringify(method === 'POST' ? null : await store.read(key)));
}).listen(3000);
