/** Implements `faultline serve`: a local web server that lists all runs and shows their reports. */
import { once } from 'node:events';
import { createReadStream, existsSync, readdirSync, readFileSync } from 'node:fs';
import { createServer, type IncomingMessage, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join, resolve } from 'node:path';
import { pipeline } from 'node:stream';
import { explorationReportSchema } from '../../explore/report-schema.ts';
import { reportOf } from '../../report/run-report.ts';
import { logUrl, runsPage, type CampaignRow, type RunRow } from '../../report/runs-page.ts';
import { nodesIn } from '../../store/node-logs.ts';
import { isSafeFile } from '../../store/run-files.ts';
import { findRunFolder } from '../../store/run-folder.ts';
import { readVerdict } from '../../store/read-verdict.ts';
import { findRuns, stateOf } from '../../tui/inspect/runs.ts';
import { EXIT, type ExitCode } from '../exit-codes.ts';
import { interruption } from '../interruption.ts';
import { complain, stdout } from '../output.ts';

/** Requests for other host names are refused, so that a web page cannot read results through DNS rebinding. */
const LOCAL_HOST = /^(localhost|127\.0\.0\.1)(:\d+)?$/;

/** Serves until the process is interrupted. */
export async function serve(out: string, port: number): Promise<ExitCode> {
  const server = resultsServer(out).listen(port, '127.0.0.1');
  try {
    await once(server, 'listening');
  } catch (error) {
    complain(`cannot listen on port ${port}: ${(error as Error).message}; choose another port with --port`);
    return EXIT.usage;
  }
  const interrupt = interruption(() => undefined);
  stdout.line(`serving ${out} at http://127.0.0.1:${(server.address() as AddressInfo).port}/ until Ctrl-C`);
  await once(interrupt.signal, 'abort');
  interrupt.dispose();
  server.close().closeAllConnections();
  return EXIT.met;
}

/** Reads `out` again for each request, so new runs appear on reload. */
export function resultsServer(out: string): Server {
  return createServer((request, response) => {
    const send = (status: number, body: string): void => {
      const type = status === 200 ? 'text/html' : 'text/plain';
      response.writeHead(status, { 'content-type': `${type}; charset=utf-8` }).end(body);
    };
    if (!LOCAL_HOST.test(request.headers.host ?? ''))
      return send(403, 'open this page at 127.0.0.1 or localhost');
    const log = logFileFor(out, request);
    if (log !== undefined) {
      response.writeHead(200, {
        'content-type': 'text/plain; charset=utf-8',
        'x-content-type-options': 'nosniff',
      });
      return void pipeline(createReadStream(log), response, () => undefined);
    }
    pageFor(out, request).then(
      (page) => (page === undefined ? send(404, 'no such run') : send(200, page)),
      (error: unknown) => send(500, error instanceof Error ? error.message : String(error)),
    );
  });
}

async function pageFor(out: string, { url }: IncomingMessage): Promise<string | undefined> {
  const runs = findRuns(resolve(out));
  if (url === '/') {
    const rows = runs.map((run): RunRow => {
      const state = stateOf(run);
      const headline = 'headline' in state ? state.headline : undefined;
      const verdict = 'headline' in state ? state.headline.verdict : state.problem;
      return {
        name: run.name,
        started: run.started,
        verdict,
        isExpected: verdict === 'invalid' && headline?.met === true,
        operations: headline?.ops,
        finding: (verdict === 'valid' ? undefined : nodeExitIn(run.path)) ?? headline?.pattern ?? undefined,
        logs: loggedNodes(run.path),
      };
    });
    return runsPage(out, rows, campaignsIn(out));
  }
  // Use the URL only to select one of the listed runs, never as a file path.
  const run = runs.find(({ name }) => url === `/runs/${encodeURIComponent(name)}`);
  const folder = run && findRunFolder(run.path);
  return folder && reportOf(folder);
}

const logFile = (run: string, node: string): string => join(run, 'nodes', node, 'node.log');

function loggedNodes(run: string): readonly string[] {
  try {
    return nodesIn(join(run, 'nodes')).filter((node) => isSafeFile(run, logFile(run, node)));
  } catch {
    return []; // an unreadable run is still listed
  }
}

function logFileFor(out: string, { url = '' }: IncomingMessage): string | undefined {
  if (!url.endsWith('.log')) return undefined;
  const run = findRuns(resolve(out)).find(({ name }) => url.startsWith(`/runs/${encodeURIComponent(name)}/`));
  const node = run && loggedNodes(run.path).find((name) => url === logUrl(run.name, name));
  return run && node && logFile(run.path, node);
}

/** Describes a node's unexpected exit, such as a panic. */
function nodeExitIn(run: string): string | undefined {
  const file = join(run, 'verdict.json');
  const read = isSafeFile(run, file) ? readVerdict(file) : undefined;
  const checks = read !== undefined && 'verdict' in read ? read.verdict.checks : [];
  return checks.find(({ checker, verdict }) => checker === 'nodes' && verdict !== 'valid')?.summary;
}

/** Returns the explorations that have a readable report, newest first. */
function campaignsIn(out: string): readonly CampaignRow[] {
  const folders = (path: string): readonly string[] =>
    readdirSync(path, { withFileTypes: true }).flatMap((entry) => (entry.isDirectory() ? [entry.name] : []));
  return (existsSync(out) ? folders(out) : [])
    .flatMap((plan) => folders(join(out, plan)).map((folder) => ({ plan, folder })))
    .sort((a, b) => b.folder.localeCompare(a.folder))
    .flatMap(({ plan, folder }) => {
      const file = join(out, plan, folder, 'report.json');
      if (!isSafeFile(out, file)) return [];
      try {
        const report = explorationReportSchema.parse(JSON.parse(readFileSync(file, 'utf8')));
        return [{ name: join(plan, folder), report }];
      } catch {
        return [];
      }
    });
}
