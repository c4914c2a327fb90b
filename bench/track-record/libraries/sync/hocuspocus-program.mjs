// The same node as a program, for `lockstep.yaml`.
import { createServer } from 'node:http';
import { startEditor } from './hocuspocus-node.mjs';

const operations = await startEditor(...process.argv.slice(2));

createServer((request, response) => {
  const [, name, key, value] = request.url.split('/');
  response.end(JSON.stringify(operations[name]({ key, value: Number(value) }) ?? null));
}).listen(8080);
