/**
 * Tests in a real browser that the pages of real runs and histories say what happened. Pages are opened as files, apart from the list of results.
 *
 * @module-tag deep
 */
import { once } from 'node:events';
import { cpSync, existsSync, mkdirSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { BrowserContextOptions, Page } from 'playwright-core';
import { describe, expect, onTestFinished, test } from 'vitest';
import { temporaryFolder } from '../../../testing/temporary-folder.ts';
import { writeForgetfulStore } from '../../cli/testing/forgetful-store.ts';
import { faultlineIn } from '../../cli/testing/in-process.ts';
import { hosts } from '../../hosts/registry.ts';
import { hasBrowser, useBrowser } from '../report/testing/browser.ts';
import { resultsServer } from '../site/server.ts';

const root = temporaryFolder('faultline-pages-');
const faultline = (...args: string[]) => faultlineIn(root, ...args);
const STALE_READ = ['bugs/raft-kv/stale-read', '--host', 'sim', '--seed', '1'];
const hasNetns = (await hosts.netns.available!()).available;

type Call = readonly [process: number, type: string, steps: string];

function writeTransactions(name: string, calls: readonly Call[]): string {
  const lines = calls.map(
    ([process, type, steps]) => `{:process ${process} :type :${type} :f :txn :value [${steps}]}`,
  );
  writeFileSync(join(root, name), lines.join('\n'));
  return name;
}

describe.runIf(hasBrowser)('pages', () => {
  const openUrl = useBrowser();
  let pageCount = 0;

  async function openReport(path: string, options?: BrowserContextOptions): Promise<Page> {
    const file = join(root, `page-${++pageCount}.html`);
    const { exitCode, stderr } = await faultline('report', path, '--out', file);
    expect(exitCode, stderr).toBe(0);
    return openUrl(pathToFileURL(file).href, options);
  }

  const runs = new Map<string, Promise<string>>();
  const folderOf = (...args: string[]): Promise<string> =>
    runs.getOrInsertComputed(args.join(' '), async () => {
      await faultline('run', ...args);
      return realpathSync(join(root, 'results/latest'));
    });

  async function isInFrame(page: Page, frame: string): Promise<boolean> {
    const outer = (await page.locator(frame).boundingBox())!;
    const bar = await page
      .locator(`${frame} .blocked .body`)
      .boundingBox({ timeout: 1000 })
      .catch(() => null);
    return bar !== null && bar.x + bar.width > outer.x && bar.x < outer.x + outer.width;
  }

  test('recovery is measured from the last heal', async () => {
    const folder = await folderOf('scenes/deaf-leader', '--host', 'sim');
    const ops = readFileSync(join(folder, 'history.jsonl'), 'utf8')
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line) as { f: string; type: string; time: number });
    const lastTime = (f: RegExp): number => ops.findLast((op) => f.test(op.f) && op.type === 'ok')!.time;
    const text = await (await openReport(folder)).locator('#checks').textContent();
    const seconds = Number(/([\d.]+) s of the last heal/.exec(text!)![1]);
    expect(seconds).toBeCloseTo((lastTime(/^get$/) - lastTime(/\.stop$/)) / 1e9, 1);
  });

  test('an action lasts as long as it ran, says that it failed, and its procedure counts as one fault', async () => {
    const folder = join(root, 'procedure');
    mkdirSync(folder);
    writeFileSync(
      join(folder, 'server.mjs'),
      `import { createServer } from 'node:http';
       createServer(({ url }, response) => (url === '/slow' ? setTimeout(() => response.writeHead(500).end(), 500) : response.writeHead(url === '/ok' ? 200 : 404).end())).listen(8080);`,
    );
    writeFileSync(
      join(folder, 'steps.mjs'),
      `export default async ({ act }) => { await act('fine', 'n1'); await act('slow', 'n1').catch(() => {}); };`,
    );
    const plan = {
      host: 'sim',
      system: {
        nodes: 1,
        command: 'node server.mjs',
        actions: { fine: { http: 'POST :8080/ok' }, slow: { http: 'POST :8080/slow' } },
        client: { http: 8080, get: { do: 'GET /{key}', ok: { 404: null } }, put: { do: 'PUT /ok', ok: 200 } },
      },
      workload: { name: 'kv', rate: '20/s', ops: { get: 1 } },
      nemesis: [{ fault: './steps.mjs', after: '1s', every: '1m' }],
      time: '3s',
    };
    writeFileSync(join(folder, 'plan.yaml'), JSON.stringify(plan));
    const page = await openReport(await folderOf('procedure/plan.yaml', '--seed', '1'));

    const row = (await page.locator('#faults tr', { hasText: 'slow on n1' }).textContent())!;
    expect(row).toMatch(/^action.*failed/);
    const [, from, until] = /(\d\.\d\d) – (\d\.\d\d) s/.exec(row)!.map(Number);
    expect(until! - from!).toBeCloseTo(0.5, 1);
    expect(await page.locator('#checks').textContent()).toContain('1 fault:');
    expect(await page.locator('#checks').textContent()).not.toMatch(/`|\d faults/);
  });

  test.for([
    [
      'two reads that differ',
      [
        [0, 'invoke', '[:r :x nil] [:r :x nil]'],
        [1, 'invoke', '[:append :x 1]'],
        [1, 'ok', '[:append :x 1]'],
        [0, 'ok', '[:r :x []] [:r :x [1]]'],
      ],
    ],
    [
      'a read that misses the earlier of two writes',
      [
        [0, 'invoke', '[:r :x nil] [:r :z nil]'],
        [1, 'invoke', '[:append :x 1]'],
        [1, 'ok', '[:append :x 1]'],
        [2, 'invoke', '[:append :z 1]'],
        [2, 'ok', '[:append :z 1]'],
        [0, 'ok', '[:r :x []] [:r :z [1]]'],
      ],
    ],
  ] as const)('the reader is red, and no later writer, for %s', async ([, calls]) => {
    const page = await openReport(writeTransactions('lists.edn', calls));
    expect(await page.locator('#operations .blocked').getAttribute('data-id')).toBe('0');
  });

  test('a cycle of transactions on registers is drawn', async () => {
    const first = '[:w :x 1] [:r :y 1]';
    const second = '[:w :y 1] [:r :x 1]';
    const calls: Call[] = [
      [0, 'invoke', first],
      [1, 'invoke', second],
      [0, 'ok', first],
      [1, 'ok', second],
    ];
    const page = await openReport(writeTransactions('registers.edn', calls));
    expect(await page.locator('#proof-1 pre').textContent()).toMatch(
      /^┌▶ T1\n.*its 1 in x was read by\n.*T2\n└.*its 1 in y was read by$/,
    );
  });

  test('the failing operation stays in view during a zoom, and the counterexample can be dragged', async () => {
    const page = await openReport(await folderOf(...STALE_READ));
    for (let count = 0; count < 3; count++)
      for (const frame of ['#timeline', '#operations']) {
        await page.locator(frame).press('+');
        expect(await isInFrame(page, frame), frame).toBe(true);
      }

    const frame = page.locator('#timeline');
    await frame.scrollIntoViewIfNeeded();
    const scrolled = (): Promise<number> => page.evaluate('timeline.scrollLeft');
    const before = await scrolled();
    const { x, y } = (await frame.boundingBox())!;
    await page.mouse.move(x + 200, y + 10);
    await page.mouse.down();
    await page.mouse.move(x + 300, y + 10, { steps: 4 });
    await page.mouse.up();
    expect(await scrolled()).toBeCloseTo(before - 100, -1);
  });

  test('a bar shows its details, even without logs, and Reset removes them', async () => {
    const calls = [
      ['write', 1, 1],
      ['read', null, 2],
    ].flatMap(([f, value, result]) => [
      { process: 0, type: 'invoke', f, value },
      { process: 0, type: 'ok', f, value: result },
    ]);
    writeFileSync(join(root, 'register.jsonl'), calls.map((call) => JSON.stringify(call)).join('\n'));
    for (const path of ['register.jsonl', await folderOf(...STALE_READ)]) {
      const page = await openReport(path);
      for (const frame of ['timeline', 'operations']) {
        const readout = page.locator(`#${frame}-readout`);
        await page.locator(`#${frame} .blocked .body`).click();
        expect(await readout.textContent()).toMatch(/^op \d+, process/);
        await page.locator(`#${frame}`).press('Home');
        expect(await readout.textContent()).toMatch(/^Select/);
        expect(await page.locator('.selected, .pinned').count()).toBe(0);
      }
    }
  });

  test('the events of the cluster can be read on a phone', async () => {
    const page = await openReport(await folderOf(...STALE_READ), { viewport: { width: 390, height: 700 } });
    const frame = (await page.locator('#cluster-events').boundingBox())!;
    const text = (await page.locator('.event.is-selected span').boundingBox())!;
    expect(frame.x + frame.width - text.x).toBeGreaterThan(220);
  });

  test("Back keeps the cluster's cursor", async () => {
    const page = await openReport(await folderOf(...STALE_READ));
    await page.locator('#cluster-events').press('PageUp');
    const place = await page.locator('#cluster-place').textContent();
    await page.goto('about:blank');
    await page.goBack();
    await expect.poll(() => page.locator('#cluster-place').textContent()).toBe(place);
  });

  test('a double click that resets a chart opens no log', async () => {
    const page = await openReport(await folderOf(...STALE_READ));
    await page.clock.install();
    const chart = page.locator('#rate .u-over');
    await chart.dragTo(chart, {
      sourcePosition: { x: 50, y: 20 },
      targetPosition: { x: 300, y: 20 },
      steps: 4,
    });
    await chart.dblclick();
    await page.clock.runFor(2000);
    expect(await page.locator('.pinned').count()).toBe(0);
    await chart.click();
    expect(await page.locator('.pinned').count()).toBe(1);
  });

  test.runIf(hasNetns)(
    'the page of a real host has the fault, the proof and the logs at their times',
    async () => {
      mkdirSync(join(root, 'real'));
      writeForgetfulStore(join(root, 'real'), 'partition', 'netns');
      const page = await openReport(await folderOf('real/plan.yaml'));
      expect(await page.locator('#faults').textContent()).toContain('partition');
      await page.locator('#timeline .blocked .body').click();
      expect(await page.locator('#timeline-readout').textContent()).toContain('get k1 → null on n2');
      expect(await page.locator('#log-lines').textContent()).toMatch(
        /store <b>ready.*▼ partition.*op \d+ begins/s,
      );
    },
  );

  test('the list of results filters by system, and shows runs that lack a file', async () => {
    const results = join(root, 'listed');
    cpSync(await folderOf(...STALE_READ), join(results, 'raft/no-plan'), { recursive: true });
    cpSync(await folderOf(...STALE_READ), join(results, 'raft/no-history'), { recursive: true });
    cpSync(await folderOf(...STALE_READ), join(results, 'raft/whole'), { recursive: true });
    rmSync(join(results, 'raft/no-plan/plan.yaml'));
    rmSync(join(results, 'raft/no-history/history.jsonl'));
    const server = resultsServer(results).listen(0, '127.0.0.1');
    onTestFinished(() => void server.close().closeAllConnections());
    await once(server, 'listening');

    const page = await openUrl(`http://127.0.0.1:${(server.address() as AddressInfo).port}/`);
    expect(await page.locator('tr', { hasText: 'no-history' }).textContent()).toContain(
      'history.jsonl is missing',
    );
    await page.getByLabel('System').selectOption('raft-kv');
    expect(await page.locator('tbody tr:visible').allTextContents()).toEqual([
      expect.stringContaining('whole'),
    ]);
    await page.getByLabel('System').selectOption('');
    await page.getByRole('link', { name: 'raft/no-plan' }).click();
    expect(await page.locator('main').textContent()).toContain('plan.yaml is missing');
  });
});

test('the page of a history replaces neither that of another history nor a folder', async () => {
  mkdirSync(join(root, 'histories'));
  const calls: Call[] = [
    [0, 'invoke', '[:append :x 1]'],
    [0, 'ok', '[:append :x 1]'],
  ];
  const [first, second] = ['a', 'b'].map((name) => writeTransactions(`histories/${name}.edn`, calls));
  const pages = [];
  for (const history of [first!, second!, first!]) pages.push((await faultline('report', history)).stdout);
  expect(pages).toEqual(['histories/report.html', 'histories/b.edn.html', 'histories/report.html']);

  expect((await faultline('report', first!, '--out', 'histories')).stderr).toContain('is a folder');
  expect(existsSync(join(root, 'histories.draft'))).toBe(false);
});
