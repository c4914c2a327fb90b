/** A minimal program to test: an HTTP key-value store that listens on the address and port in its arguments. */
import { createServer } from 'node:http';

const [host, port] = process.argv.slice(2);
const storedValues = new Map<string, string>();

createServer((request, response) => {
  const { method, url = '' } = request;
  if (method === 'GET') {
    const value = storedValues.get(url);
    response.writeHead(value === undefined ? 404 : 200).end(value);
    return;
  }
  let body = '';
  request.setEncoding('utf8').on('data', (piece: string) => (body += piece));
  request.on('end', () => {
    storedValues.set(url, body);
    response.writeHead(204).end();
  });
}).listen(Number(port), host);
