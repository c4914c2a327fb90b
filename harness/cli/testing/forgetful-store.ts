/** A folder with a server that keeps its data in memory, and a plan in which it loses a write. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';

export const STORE_PASSWORD = 'Zq81-open-sesame';

/** A write is copied to the peer if that answers in time. */
const SERVER_SOURCE = `
import { createServer } from 'node:http';
const [ip, ...peers] = process.argv.slice(2);
const data = new Map();
console.log('store <b>ready</b> \`\`\` with ' + process.env.STORE_PASSWORD);
createServer(async ({ method, url, headers }, response) => {
  const [, key, value] = url.split('/');
  if (key === 'size') return response.end('size=' + data.size);
  if (headers['x-password'] !== process.env.STORE_PASSWORD) return response.writeHead(401).end();
  if (method !== 'GET') data.set(key, value);
  else if (!data.has(key)) return response.writeHead(404).end('NoSuchKey');
  const copy = { method: 'POST', headers: { 'x-password': headers['x-password'] }, signal: AbortSignal.timeout(300) };
  if (method === 'PUT') await Promise.allSettled(peers.map((peer) => fetch('http://' + peer + ':8080' + url, copy)));
  response.end(data.get(key));
}).listen(8080, ip);`;

/** With `crash`, n1 loses its memory from 1 s to 1.5 s after the start of the load. With `partition`, n2 misses the write. */
export function writeForgetfulStore(folder: string, fault: 'crash' | 'partition', host = 'lockstep'): void {
  const isCrash = fault === 'crash';
  const plan = {
    name: 'forgetful',
    host,
    seed: 1,
    system: {
      nodes: isCrash ? 1 : 2,
      command: 'node server.mjs {ip} {peers}',
      lists: { peers: { of: 'others', each: '{node}', split: true } },
      env: { STORE_PASSWORD },
      client: {
        http: 8080,
        headers: { 'x-password': STORE_PASSWORD },
        get: { do: 'GET /{key}', ok: { 200: 'text', 404: null } },
        put: { do: 'PUT /{key}/{value}', ok: 200 },
      },
    },
    workload: {
      name: 'kv',
      clients: 2,
      opTimeout: '10s',
      operations: [
        { at: '500ms', client: 0, f: 'put', key: 'k1', value: 'a' },
        { at: '4s', client: 1, f: 'get', key: 'k1' },
      ],
    },
    schedule: [
      isCrash
        ? { at: '1s', for: '500ms', fault, nodes: ['n1'] }
        : { at: '100ms', for: '5s', fault, links: ['n1-n2'] },
    ],
    time: '6s',
  };
  writeFileSync(join(folder, 'server.mjs'), SERVER_SOURCE);
  writeFileSync(join(folder, 'plan.yaml'), JSON.stringify(plan));
}
