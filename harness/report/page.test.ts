/**
 * Tests the report page in a real browser, if one is installed.
 *
 * @module-tag deep
 */
import { chromium, type Browser, type Page } from 'playwright-core';
import { execaSync } from 'execa';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { reportHtml } from './html.ts';
import type { ReportData } from './page/data.ts';

const found = execaSync('which', ['chromium', 'chromium-browser', 'google-chrome'], { reject: false });
const executablePath = found.stdout.split('\n')[0] ?? '';

/** Hostile text that leaves a detectable trace if any part is interpreted as markup or script. */
const WILD = `</script><script>window.ran = true</script><img src=x onerror="window.ran = true"><b id="planted">"'&\u001b[31m\u2028`;

function data(text: string): ReportData {
  const step = (operation: number | undefined, state: string, remaining: readonly number[]) => ({
    ...(operation !== undefined && { operation }),
    state,
    reachable: { states: [state], more: false },
    remaining: remaining.map((other) => ({ operation: other, possible: other !== 9, why: text })),
  });
  return {
    plan: text,
    about: text,
    verdict: 'invalid',
    explanation: { pattern: text, sentences: [text, 'second'] },
    checks: [{ checker: text, verdict: 'invalid', summary: text }],
    counterexample: {
      key: text,
      of: 10,
      minimal: true,
      blocked: 9,
      operations: [
        { id: 1, end: 2, process: text, text: `first ${text}`, node: 'n1', from: 10, until: 20 },
        { id: 5, end: null, process: '2', text: 'second', node: text, from: 30, until: null },
        { id: 9, end: 10, process: '3', text: 'third', node: 'n1', from: 50, until: 60 },
      ],
      orders: [
        {
          steps: [step(undefined, 'nothing', [1, 5, 9]), step(1, `one ${text}`, [5, 9]), step(5, 'two', [9])],
        },
        { steps: [step(undefined, 'nothing', [1, 5, 9]), step(1, 'one', [5, 9])] },
      ],
    },
    history: {
      hasTimes: true,
      focus: 100,
      operations: Array.from({ length: 100 }, (_, at) => ({
        id: 2 * at,
        process: String(at % 3),
        key: at % 2 === 0 ? text : 'other',
        text,
        outcome: 'ok' as const,
        node: text,
        from: 10 * at,
        until: 10 * at + 25,
        isInvolved: at === 50,
      })),
      involved: [],
    },
    proofs: [
      {
        name: text,
        level: text,
        transactions: [{ origin: 'op 1', process: 1, steps: text }],
        sentences: [text],
        picture: [text],
      },
    ],
    diagrams: [{ title: text, lines: [{ text, kind: 'lost' }] }],
    series: {
      width: 100,
      buckets: Array.from({ length: 300 }, (_, at) => ({
        ok: at,
        fail: 1,
        info: 0,
        p50: 1,
        p99: at % 7 === 0 ? null : 9,
      })),
    },
    faults: [
      {
        name: text,
        targets: [text],
        about: text,
        from: 15,
        until: 40,
        ok: 1,
        fail: 2,
        info: 3,
        firstOk: null,
      },
    ],
    planText: text,
    environment: { [text]: text },
    reproduce: [text],
    logs: {
      n1: [
        { time: 12, text: `early ${text}` },
        { time: 500, text: 'late' },
      ],
      [text]: [{ time: 35, text }],
    },
  };
}

/** A page expression that lists the tables that overflow their container. */
const CUT_OFF = `[...document.querySelectorAll('.scroll')].filter((one) => one.scrollWidth > one.clientWidth)
  .map((one) => one.textContent)`;
/** A page expression that lists the chart labels that overlap. */
const TOUCHING = `[...document.querySelectorAll('.plot svg')].flatMap((chart) => {
  const texts = [...chart.querySelectorAll('text')].map((one) => [one.textContent, one.getBoundingClientRect()]);
  return texts.flatMap(([text, a], at) => texts.slice(at + 1)
    .filter(([, b]) => a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom)
    .map(([other]) => text + ' and ' + other));
})`;

describe.runIf(executablePath !== '')('in a browser', () => {
  let folder: string;
  let browser: Browser;
  const complaints: string[] = [];
  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'faultline-page-'));
    browser = await chromium.launch({ executablePath, args: ['--no-sandbox'] });
  });
  afterAll(async () => {
    await browser.close();
    rmSync(folder, { recursive: true });
  });

  async function open(
    text: string,
    options: Parameters<Browser['newPage']>[0] = {},
    other: Partial<ReportData> = {},
  ): Promise<Page> {
    const file = join(folder, 'report.html');
    writeFileSync(file, reportHtml({ ...data(text), ...other }));
    const page = await browser.newPage(options);
    page.on('console', (message) => complaints.push(message.text()));
    page.on('pageerror', (error) => complaints.push(error.message));
    page.on('request', (request) => {
      if (!request.url().startsWith('file:')) complaints.push(request.url());
    });
    await page.goto(pathToFileURL(file).href);
    await page.waitForSelector('#timeline svg');
    return page;
  }

  test('run data is escaped, and the page loads nothing and logs no errors', async () => {
    const page = await open(WILD);
    expect(await page.evaluate('window.ran')).toBeUndefined();
    expect(await page.locator('#planted').count()).toBe(0);
    expect(await page.locator('img').count()).toBe(0);
    expect(await page.locator('script').count()).toBe(2);
    expect(await page.locator('.why .pattern').textContent()).toContain('<b id="planted">');
    expect(complaints).toEqual([]);
    await page.close();
  });

  test('steps back and forth, by buttons and by keys, in each order', async () => {
    const page = await open('plain');
    const state = page.locator('#state');
    expect(await state.textContent()).toBe('After op 5: second, the state is two');
    expect(await page.locator('#later').isDisabled()).toBe(true);
    await page.click('#earlier');
    expect(await state.textContent()).toBe('After op 1: first plain, the state is one plain');
    expect(await page.locator('#remaining li').allTextContents()).toEqual([
      'op 5: second plain',
      'op 9: third plain',
    ]);
    await page.focus('#timeline');
    await page.keyboard.press('ArrowLeft');
    expect(await state.textContent()).toBe('Before any operation, the state is nothing');
    expect(await page.locator('#earlier').isDisabled()).toBe(true);
    await page.keyboard.press('ArrowRight');
    expect(await page.locator('.bar.placed').count()).toBe(1);
    await page.selectOption('#orders', '1');
    expect(await state.textContent()).toBe('After op 1: first plain, the state is one');
    expect(complaints).toEqual([]);
    await page.close();
  });

  test('zoom makes it wider, by time or by order; an operation shows its node’s log', async () => {
    const page = await open('plain');
    const width = async (): Promise<number> =>
      Number(await page.locator('#timeline svg').getAttribute('width'));
    const before = await width();
    await page.click('#zoom-in');
    expect(await width()).toBeGreaterThan(before);
    await page.click('#zoom-out');
    expect(await width()).toBe(before);
    await page.click('#scale');
    expect(await page.locator('#scale').textContent()).toBe('by order');
    await page.locator('.bar').first().press('Enter');
    expect(await page.locator('#logs summary').allTextContents()).toEqual(['n1 during op 1: 1 line']);
    expect(await page.locator('#logs pre').textContent()).toContain('early plain');
    await page.close();
  });

  test('a chart shows its values at a time, by pointer and by keys', async () => {
    const page = await open('plain');
    const values = page.locator('#rate-values');
    await page.focus('#rate');
    await page.keyboard.press('End');
    expect(await values.textContent()).toBe('29.900 s: ok 2,990, fail 10, info 0 operations/s');
    await page.keyboard.press('Home');
    expect(await values.textContent()).toBe('0.000 s: ok 0, fail 10, info 0 operations/s · plain plain');
    await page.keyboard.press('Escape');
    expect(await values.textContent()).toMatch(/^Hover over the chart/);
    await page.hover('#latency', { position: { x: 65, y: 50 } });
    expect(await page.locator('#latency-values').textContent()).toMatch(/^0\.\d00 s: p50 1, p99 (–|9) ms/);
    expect(complaints).toEqual([]);
    await page.close();
  });

  test('the history starts at the violation, and can be zoomed, moved and filtered', async () => {
    const page = await open('plain');
    const bars = page.locator('#history .operation');
    const initial = await bars.count();
    expect(initial).toBeLessThan(30);
    expect(await page.locator('#history .involved').count()).toBe(1);
    for (let press = 0; press < 4; press++) await page.click('[data-history="-"]');
    expect(await bars.count()).toBe(100);
    await page.click('[data-history="Home"]');
    expect(await bars.count()).toBe(initial);
    for (let press = 0; press < 4; press++) await page.locator('#history').press('ArrowLeft');
    expect(await page.locator('#history .involved').count()).toBe(0);
    await page.check('#history-key');
    for (let press = 0; press < 4; press++) await page.locator('#history').press('-');
    expect(await bars.count()).toBe(50);
    expect(complaints).toEqual([]);
    await page.close();
  });

  test('with many processes, the history is scrolled to the failing operation', async () => {
    const history = data('plain').history!;
    const operations = history.operations.map((operation, at) => ({ ...operation, process: String(at) }));
    const page = await open('plain', {}, { history: { ...history, operations } });
    const frame = (await page.locator('#history').boundingBox())!;
    const bar = (await page.locator('#history .involved').boundingBox())!;
    expect(bar.y).toBeGreaterThan(frame.y);
    expect(bar.y + bar.height).toBeLessThan(frame.y + frame.height);
    await page.close();
  });

  test('axes have round ticks, and sections without content are omitted', async () => {
    const page = await open('plain');
    expect(await page.locator('#rate .tick').allTextContents()).toEqual(
      [0, 5, 10, 15, 20, 25, 30].map((s) => `${s} s`),
    );
    await page.close();
    const empty = await open(
      'plain',
      {},
      { faults: [], logs: { n1: [] }, series: { width: 1, buckets: [] } },
    );
    expect((await empty.locator('h2').allTextContents()).join()).not.toMatch(/logs|faults|latency/);
    expect(complaints).toEqual([]);
    await empty.close();
  });

  test('a run of zero duration still has a chart', async () => {
    const bucket = { ok: 3, fail: 0, info: 0, p50: 2, p99: 3 };
    const page = await open('plain', {}, { series: { width: 12.5, buckets: [bucket] } });
    const { width } = (await page.locator('#rate path.ok').boundingBox())!;
    expect(width).toBeGreaterThan(200);
    await page.close();
  });

  test('fits a phone screen in dark mode', async () => {
    const page = await open('plain', { viewport: { width: 360, height: 640 }, colorScheme: 'dark' });
    expect(await page.evaluate('document.documentElement.scrollWidth')).toBeLessThanOrEqual(360);
    expect(await page.evaluate('getComputedStyle(document.body).backgroundColor')).toBe('rgb(23, 23, 27)');
    // Nothing needs horizontal scrolling, and no labels overlap.
    expect(await page.evaluate(CUT_OFF)).toEqual([]);
    expect(await page.evaluate(TOUCHING)).toEqual([]);
    // The labels in charts are as large as the body text.
    const { height } = (await page.locator('#rate .label').first().boundingBox())!;
    expect(height).toBeGreaterThan(10);
    await page.close();
  });
});
