/**
 * Tests a run's page in a real browser, if one is installed.
 *
 * @module-tag deep
 */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { BrowserContextOptions, Page } from 'playwright-core';
import { describe, expect, onTestFinished, test } from 'vitest';
import {
  expectOnlyText,
  expectToFit,
  hasBrowser,
  hasColour,
  HOSTILE_MARKUP,
  PHONE_CONTEXT,
  useBrowser,
} from '../report/testing/browser.ts';
import { reportOfHistory } from '../report/history-report.ts';
import { runExample } from '../report/testing/examples.ts';
import { runPageHtml, type RunPage } from './run-page.ts';

describe.runIf(hasBrowser)("a run's page", () => {
  const openUrl = useBrowser();

  function open(changes: Partial<RunPage> = {}, options: BrowserContextOptions = {}): Promise<Page> {
    const folder = mkdtempSync(join(tmpdir(), 'faultline-page-'));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    writeFileSync(join(folder, 'report.html'), runPageHtml({ ...runExample('plain'), ...changes }));
    return openUrl(pathToFileURL(join(folder, 'report.html')).href, options);
  }

  test('the run page shows markup in run data as text, and fits a phone in dark mode', async () => {
    const page = await open(runExample(HOSTILE_MARKUP), PHONE_CONTEXT);
    await page.locator('#timeline .bar').first().press('Enter');
    await page.locator('#rate').press('Home');
    await expectOnlyText(page);
    await expectToFit(page);
    expect(await page.evaluate('getComputedStyle(document.body).backgroundColor')).toBe('rgb(15, 18, 22)');
  });

  test('the run page shows the counterexample on the first screen of a laptop, and the failed check first', async () => {
    const checks = (['valid', 'valid', 'unknown', 'invalid'] as const).map((verdict) => ({
      checker: 'c',
      verdict,
      summary: 's',
    }));
    const page = await open({ checks }, { viewport: { width: 1366, height: 768 } });
    const { y, height } = (await page.locator('#timeline').boundingBox())!;
    expect(y + height).toBeLessThan(768);
    expect(await page.locator('#checks .badge').allTextContents()).toEqual([
      'invalid',
      'unknown',
      'valid',
      'valid',
    ]);
  });

  test('without another proof, the run page shows the operations of the violation before the checks', async () => {
    const page = await open({ counterexample: null, proofs: [] });
    expect(await page.locator('#history ~ #checks').count()).toBe(1);
  });

  test('the run page steps through each order of the counterexample by buttons and by keys', async () => {
    const page = await open();
    const state = page.locator('#state');
    expect(await state.textContent()).toBe('After op 50: second, the state is two');
    expect(await page.locator('#later').isDisabled()).toBe(true);
    await page.click('#earlier');
    expect(await state.textContent()).toBe('After op 40: first plain, the state is one plain');
    expect(await page.locator('#remaining li').allTextContents()).toEqual([
      'op 50: second plain',
      'op 198: third plain',
    ]);
    await page.locator('#timeline').press('ArrowLeft');
    expect(await state.textContent()).toBe('Before any operation, the state is nothing');
    await page.selectOption('#orders', '1');
    expect(await state.textContent()).toBe('After op 40: first plain, the state is one');
  });

  test("the run page names the counterexample's nodes, even if a bar is too short for its label", async () => {
    const page = await open();
    const labels = ['1. n2: first plain', '2. second', '✗ n1: third'];
    const width = async (): Promise<number> =>
      (await page.locator('#timeline .blocked .body').boundingBox())!.width;
    expect(await page.locator('#timeline .bar text').allTextContents()).toEqual(labels);
    const evenlySpaced = await width();
    await page.click('#zoom-in');
    expect(await width()).toBeGreaterThan(evenlySpaced);
    await page.check('#to-scale');
    expect(await width()).toBeLessThan(10);
    expect(await page.locator('#timeline .bar text').allTextContents()).toEqual(labels);
  });

  test.each([1200, 1280, 400])(
    "at %i px, the failing operation's label is whole, and each label starts at its bar",
    async (width) => {
      const example = runExample('plain').counterexample!;
      const text = `get k4 → "${'57 75 '.repeat(8)}"`;
      const operations = example.operations.map((one) =>
        one.id === example.blocked ? { ...one, text } : one,
      );
      const page = await open(
        { counterexample: { ...example, operations } },
        { viewport: { width, height: 800 } },
      );
      const label = page.locator('#timeline .blocked text');
      expect(await label.textContent()).toBe(`✗ n1: ${text}`);
      const box = (await label.boundingBox())!;
      // Only on a phone may the picture scroll.
      const frame = (await page.locator(width < 1000 ? '#timeline .rows' : '#timeline').boundingBox())!;
      expect(box.x + box.width).toBeLessThan(frame.x + frame.width);
      for (const bar of await page.locator('#timeline .bar').all())
        expect(await bar.locator('text').getAttribute('x')).toBe(
          await bar.locator('.body').getAttribute('x'),
        );
    },
  );

  test('the run page labels a fault in the counterexample, the history and the charts', async () => {
    const page = await open();
    for (const id of ['timeline', 'operations', 'rate', 'why-chart'])
      expect(await page.locator(`#${id} .fault text`).textContent(), id).toBe('partition plain');
  });

  test("the run page's history view initially shows the whole counterexample, with margins and labels", async () => {
    const page = await open();
    const frame = (await page.locator('#operations').boundingBox())!;
    expect(await page.locator('#operations .involved text').allTextContents()).toEqual([
      'plain: put plain',
      'n1: get plain',
    ]);
    for (const bar of await page.locator('#operations .involved .body').all()) {
      const { x, y, width, height } = (await bar.boundingBox())!;
      expect(width).toBeGreaterThanOrEqual(10);
      expect(Math.min(x - frame.x, frame.x + frame.width - x - width)).toBeGreaterThan(50);
      expect(y + height).toBeLessThan(frame.y + frame.height);
    }
  });

  test('a history without times is drawn by its order, and opens on the failing operation', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'faultline-page-'));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    const calls = [
      ...Array.from({ length: 200 }, (_, value) => ['write', value, value]),
      ['read', 'nil', 198],
    ];
    const lines = calls.flatMap(([f, argument, result]) => [
      `{:process 0 :type :invoke :f :${f} :value ${argument}}`,
      `{:process 0 :type :ok :f :${f} :value ${result}}`,
    ]);
    writeFileSync(join(folder, 'h.edn'), lines.join('\n'));
    const progress = { read: () => {}, reportDecidedKeys: () => {}, clear: () => {} };
    const { html } = await reportOfHistory(
      join(folder, 'h.edn'),
      { timeout: 60_000, memory: 2 ** 28 },
      [],
      progress,
    );
    writeFileSync(join(folder, 'report.html'), html);
    const page = await openUrl(pathToFileURL(join(folder, 'report.html')).href);

    const box = async (id: number) =>
      (await page.locator(`#timeline [data-id="${id}"] .body`).boundingBox())!;
    const write = await box(398);
    const read = await box(400);
    expect(write.x + write.width).toBeLessThan(read.x);
    expect(await page.locator('#timeline .tick').first().textContent()).toBe('op 396');
    expect(await page.locator('#to-scale').isVisible()).toBe(false);
    expect(await page.locator('#operations .blocked').getAttribute('data-id')).toBe('400');
  });

  test('Reset brings the failing operation back into sight', async () => {
    const page = await open();
    for (let count = 0; count < 4; count++) await page.click('#zoom-in');
    await page.evaluate('timeline.scrollTo(0, 0)');
    const failing = async () => (await page.locator('#timeline .blocked .body').boundingBox())!.x;
    expect(await failing()).toBeGreaterThan(page.viewportSize()!.width);
    await page.click('#timeline-reset');
    expect(await failing()).toBeLessThan(page.viewportSize()!.width);
  });

  test('after Back, the views follow the controls that the browser has restored', async () => {
    const page = await open();
    await page.uncheck('#history-key');
    const bars = page.locator('#operations .bar');
    const count = await bars.count();
    await page.goto('about:blank');
    await page.goBack();
    await expect.poll(() => page.isChecked('#history-key')).toBe(false);
    await expect.poll(() => bars.count()).toBe(count);
  });

  test('the history view can be zoomed, dragged, reset and filtered', async () => {
    const page = await open();
    const bars = page.locator('#operations .bar');
    const initial = await bars.count();
    await page.click('[data-history="-"]');
    expect(await bars.count()).toBe(51);
    await page.uncheck('#history-key');
    expect(await bars.count()).toBe(100);
    await page.check('#history-key');
    await page.locator('#operations').press('Home');
    expect(await bars.count()).toBe(initial);
    await page.locator('#operations').press('+');
    expect(await page.locator('#operations .involved').count()).toBe(1);
    const [sourcePosition, targetPosition] = [400, 700].map((x) => ({ x, y: 100 }));
    await page.dragAndDrop('#operations', '#operations', {
      sourcePosition: sourcePosition!,
      targetPosition: targetPosition!,
    });
    expect(await page.locator('#operations .involved').count()).toBe(0);
  });

  test('the run page shows the logs of all nodes during a selected operation, within the window', async () => {
    const page = await open();
    const during = page.locator('#log-lines .during > :last-child');
    expect(await page.locator('#logs-title').textContent()).toMatch(
      /^No lines during op 198: get plain on n1/,
    );
    await page.click('#operations .bar[data-id="40"] .body');
    expect(await during.allTextContents()).toEqual(['op 40 begins', 'elected', 'stepped down', 'op 40 ends']);
    const { y, height } = (await page.locator('#log-lines').boundingBox())!;
    expect(y + height).toBeLessThanOrEqual(page.viewportSize()!.height);
    const details = (await page.locator('#operations-readout').boundingBox())!;
    expect(details.y + details.height).toBeLessThanOrEqual((await page.locator('#logs').boundingBox())!.y);
    await page.uncheck('[data-node="1"]');
    expect(await during.allTextContents()).toEqual(['op 40 begins', 'stepped down', 'op 40 ends']);
    await page.click('#operations .bar[data-id="170"] .body');
    expect(await page.locator('#logs-title').textContent()).toMatch(/^No included lines during op 170/);
    expect(await during.allTextContents()).toContain('… 5 omitted from 0.800 s to 0.900 s');
    expect(await page.locator('.log-fault > :last-child').allTextContents()).toEqual([
      '▼ partition plain',
      '▲ partition plain over',
    ]);
    await page.click('#logs-close');
    expect(await page.locator('#logs.pinned').count()).toBe(0);
  });

  test('a chart shows its values on hover and by keys, and its logs on Enter', async () => {
    const page = await open();
    const readout = page.locator('#rate .readout');
    await page.locator('#rate').press('End');
    expect(await readout.textContent()).toBe('0.900 s: ok 60, failed 20, unknown 0 operations/s');
    await page.keyboard.press('Home');
    await page.keyboard.press('ArrowRight');
    await page.keyboard.press('ArrowRight');
    expect(await readout.textContent()).toBe(
      '0.200 s: ok 20, failed 30, unknown 0 operations/s · partition plain',
    );
    await page.keyboard.press('Enter');
    expect(await page.locator('#logs-title').textContent()).toBe(
      '2 lines during the interval, 0.200 s to 0.300 s',
    );
    await page.keyboard.press('Escape');
    expect(await readout.textContent()).toMatch(/^Point at the chart/);
    await page.hover('#latency .u-over', { position: { x: 5, y: 50 } });
    await expect
      .poll(() => page.locator('#latency .readout').textContent())
      .toMatch(/^0\.000 s: p50 1, p99 9 ms/);
  });

  test('the run page charts the result of `why` with its counts, and redraws it when the theme changes', async () => {
    const page = await open();
    expect(await page.locator('#cause').textContent()).toMatch(
      /inevitable between 0\.1000 s and 0\.2000 s.*3 of 10.*10 of 10.*necessary12 of 120 of 9/s,
    );
    await page.locator('#why-chart').press('End');
    expect(await page.locator('#why-chart .readout').textContent()).toBe(
      'Branched at 0.200 s: 10 of 10 failed',
    );
    expect(await hasColour(page, '#why-chart', 'invalid')).toBe(true);
    await page.emulateMedia({ colorScheme: 'dark' });
    await expect.poll(() => hasColour(page, '#why-chart', 'invalid')).toBe(true);
  });

  test('the run page draws the chart of a run with a single time bucket, and omits empty sections', async () => {
    const series = { width: 12.5, end: 3, buckets: [{ ok: 3, fail: 0, info: 0, p50: 2, p99: 3 }] };
    const page = await open({ series, faults: [], logs: null, whyReport: undefined, counterexample: null });
    expect(await hasColour(page, '#rate', 'valid')).toBe(true);
    expect((await page.locator('h2').allTextContents()).join()).not.toMatch(
      /logs|faults|Cause|Counterexample/,
    );
    await page.click('[data-operation="198"]');
    expect(await page.locator('#operations-readout').textContent()).toMatch(
      /^op 198, process 9: get plain on n1/,
    );
  });
});
