/** The local web server for the pages and files of all runs and campaigns. */
// eslint-disable-next-line @typescript-eslint/no-restricted-imports -- it only reads
import { open } from 'node:fs/promises';
import { createServer, type Server, type ServerResponse } from 'node:http';
import { pipeline } from 'node:stream';
import { PageCache, type SentPage } from './page-cache.ts';
import { ResultsSite } from './results-site.ts';

const PLAIN_TEXT_TYPE = 'text/plain; charset=utf-8';
/** A file with a zero byte among this many bytes at its start is offered as a download. */
const SNIFFED_BYTES = 4096;

/** Requests for other host names are refused, so that a web page cannot read results through DNS rebinding. */
const LOCAL_HOST = /^(localhost|127\.0\.0\.1)(:\d+)?$/;

/** Reads `resultsFolder` again for each request, so new runs appear on reload. */
export function resultsServer(resultsFolder: string): Server {
  const pages = new PageCache();
  return createServer(({ headers, url = '' }, response) => {
    response.setHeader('x-content-type-options', 'nosniff');
    const send = (status: number, type: string, body: string): void =>
      void response.writeHead(status, { 'content-type': type }).end(body);
    if (!LOCAL_HOST.test(headers.host ?? ''))
      return send(403, PLAIN_TEXT_TYPE, 'open this page at 127.0.0.1 or localhost');
    const respond = async (): Promise<void> => {
      const found = await new ResultsSite(resultsFolder, pages).get(url.split('?', 1)[0]!);
      if (found === undefined) send(404, PLAIN_TEXT_TYPE, 'no such run, campaign or file');
      else if ('page' in found) await sendPage(found, response);
      else await sendFile(found.file, response);
    };
    respond().catch((error: unknown) => {
      if (response.headersSent) response.end();
      else send(500, PLAIN_TEXT_TYPE, error instanceof Error ? error.message : String(error));
    });
  });
}

/** The start of a page has left before the work on its rest begins, which occupies this thread. */
async function sendPage({ page, rest }: SentPage, response: ServerResponse): Promise<void> {
  response.writeHead(200, { 'content-type': 'text/html; charset=utf-8' });
  await new Promise((resolve) => response.write(page, resolve));
  response.end(await rest?.());
}

/** A stored file is never sent as HTML, because a node or the author of a downloaded run may have written it. */
async function sendFile(path: string, response: ServerResponse): Promise<void> {
  const file = await open(path);
  const { buffer, bytesRead } = await file.read(Buffer.alloc(SNIFFED_BYTES), 0, SNIFFED_BYTES, 0);
  const isBinary = buffer.subarray(0, bytesRead).includes(0);
  response.writeHead(200, { 'content-type': isBinary ? 'application/octet-stream' : PLAIN_TEXT_TYPE });
  pipeline(file.createReadStream({ start: 0 }), response, () => undefined);
}
