import { once } from 'node:events';
import {
  mkdirSync,
  mkdtempSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { get, type IncomingMessage } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { RunVerdict } from '../../../store/verdict.ts';
import { resultsServer } from '../../../views/site/server.ts';
import { faultlineIn } from '../../testing/in-process.ts';

const PLAN =
  'system: { name: raft-kv, nodes: 3 }\nhost: sim\nworkload: { name: kv, rate: 100/s }\ntime: 3s\nseed: 1';

describe('the results server', () => {
  const folder = mkdtempSync(join(tmpdir(), 'faultline-serve-'));
  const server = resultsServer(join(folder, 'results'));
  let origin: string;
  let emptyList: string;
  let list: string;
  const page = async (path: string): Promise<string> => (await fetch(origin + path)).text();
  const linkIn = (html: string, pattern: string): string => new RegExp(`href="(${pattern})"`).exec(html)![1]!;
  const runPage = (): Promise<string> => page(linkIn(list, '/runs/[^"]+'));

  beforeAll(async () => {
    // The runs below block the event loop. An overdue keep-alive timer would then close the socket that `fetch` reuses.
    server.keepAliveTimeout = 0;
    await once(server.listen(0, '127.0.0.1'), 'listening');
    origin = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
    emptyList = await page('/');
    writeFileSync(join(folder, 'small.yaml'), PLAN);
    await faultlineIn(folder, 'run', 'small.yaml');
    await faultlineIn(folder, 'explore', 'small.yaml', '--seeds', '1', '--jobs', '1');
    const run = join(folder, 'results/latest');
    mkdirSync(join(run, 'nodes/n9/data'), { recursive: true });
    writeFileSync(join(run, 'nodes/n9/node.log'), 'got "<b>"');
    writeFileSync(join(run, 'nodes/n9/data/wal #1'), '\0');
    symlinkSync(join(folder, 'small.yaml'), join(run, 'outside'));
    writeFileSync(join(folder, 'results/notes.txt'), 'not part of a run');
    const verdict = JSON.parse(readFileSync(join(run, 'verdict.json'), 'utf8')) as RunVerdict;
    const exit = {
      checker: 'nodes',
      verdict: 'unknown',
      summary: 'n9 exited: panic: <nil> map',
      details: null,
    };
    const checks = [...verdict.checks.filter(({ checker }) => checker !== 'nodes'), exit];
    writeFileSync(
      join(run, 'verdict.json'),
      JSON.stringify({ ...verdict, verdict: 'unknown', met: false, checks }),
    );
    mkdirSync(join(folder, 'results/small/explored-2026-01-01T000000Z-5'));
    renameSync(join(folder, 'results/small'), join(folder, 'results/a&b'));
    list = await page('/?q=small');
  });
  afterAll(() => {
    server.close().closeAllConnections();
    rmSync(folder, { recursive: true });
  });

  test('the results server says so if there are no runs to list', () =>
    expect(emptyList).toContain('No runs yet'));

  test('the results server lists each campaign and run with its result, finding and host', () => {
    expect(list).toMatch(
      /a&amp;b.explored-.*not finished.*badge unknown.*panic: &lt;nil&gt; map.*"Host">sim</s,
    );
  });

  test("the results server's list links to a campaign's page, which links back to the list", async () => {
    expect(await page(linkIn(list, '/campaigns/[^"]+'))).toMatch(/href="\/">All results.*Never reached/s);
  });

  test(
    "the results server's list links to a run's page, which shows a node's exit first",
    { tags: ['deep'] },
    async () => {
      expect(await runPage()).toMatch(
        /href="\/">All results.*<h2>Checks.*panic: &lt;nil&gt; map.*linearizable/s,
      );
    },
  );

  test(
    "a run's text files are served as plain text, and its other files as downloads",
    { tags: ['deep'] },
    async () => {
      const html = await runPage();
      const log = await fetch(origin + linkIn(html, '[^"]+n9/node.log'));
      expect([log.headers.get('content-type'), await log.text()]).toEqual([
        'text/plain; charset=utf-8',
        'got "<b>"',
      ]);
      expect(await page(`${linkIn(list, '/runs/[^"]+')}/n9.log`)).toBe('got "<b>"');
      const data = await fetch(origin + linkIn(await page(linkIn(html, '[^"]+n9/data/')), '[^"]+wal[^"]+'));
      expect([data.headers.get('content-type'), await data.text()]).toEqual([
        'application/octet-stream',
        '\0',
      ]);
    },
  );

  test(
    'the results server serves no file outside the folders of runs and campaigns',
    { tags: ['deep'] },
    async () => {
      const files = linkIn(await runPage(), '[^"]+plan.yaml').replace('plan.yaml', '');
      for (const path of [
        '/runs/..%2Fsmall.yaml',
        '/files/..%2Fsmall.yaml',
        '/files/notes.txt',
        `${files}outside`,
        '/files/%',
      ])
        expect([path, (await fetch(origin + path)).status]).toEqual([path, 404]);
    },
  );

  test('the results server rejects a request for another host name', async () => {
    const [response] = (await once(get(origin, { headers: { host: 'other.test' } }), 'response')) as [
      IncomingMessage,
    ];
    expect(response.resume().statusCode).toBe(403);
  });
});

test.each([
  ['serve --rate 5', '--rate has no effect'],
  ['test --bin node --port 80', '--port applies only'],
  ['test', "required option '--bin <path>'"],
])(
  '`faultline maelstrom %s` exits with 254 and names the missing or inapplicable option',
  async (words, message) => {
    const { stderr, exitCode } = await faultlineIn(tmpdir(), 'maelstrom', ...words.split(' '));
    expect(stderr).toContain(message);
    expect(exitCode).toBe(254);
  },
);

test('faultline serve reports a port that is already in use', async () => {
  const occupyingServer = resultsServer(tmpdir()).listen(0, '127.0.0.1');
  await once(occupyingServer, 'listening');
  const { port } = occupyingServer.address() as AddressInfo;
  const { stderr, exitCode } = await faultlineIn(tmpdir(), 'serve', '--port', String(port));
  occupyingServer.close();
  expect(stderr).toContain(`cannot listen on port ${port}`);
  expect(exitCode).toBe(254);
});
