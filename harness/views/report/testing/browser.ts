/** Opens pages in a real browser for tests. */
import { execaSync } from 'execa';
import type { Browser, BrowserContextOptions, Page } from 'playwright-core';
import { afterAll, beforeAll, expect, onTestFinished } from 'vitest';

const browserLookup = execaSync('which', ['chromium', 'chromium-browser', 'google-chrome'], {
  reject: false,
});
const executablePath = browserLookup.stdout.split('\n')[0] ?? '';

export const hasBrowser = executablePath !== '';

/** Text that leaves a trace in the page if any part of it is interpreted as markup or script. */
export const HOSTILE_MARKUP = `</script><script>window.ran = true</script><img src=x onerror="window.ran = true"><b id="planted">"'&\u001b[31m\u2028`;

export const PHONE_CONTEXT: BrowserContextOptions = {
  viewport: { width: 360, height: 640 },
  colorScheme: 'dark',
};

/**
 * Starts a browser for the current suite, and returns a function that opens a page in it. The test fails if that page
 * logs anything, throws, or loads anything but a document.
 */
export function useBrowser(): (url: string, options?: BrowserContextOptions) => Promise<Page> {
  let browser: Browser;
  beforeAll(async () => {
    // Loading Playwright is slow, and a run that skips these tests does not need it.
    const { chromium } = await import('playwright-core');
    browser = await chromium.launch({ executablePath, args: ['--no-sandbox'] });
  });
  afterAll(() => browser.close());
  return async (url, options = {}) => {
    const page = await browser.newPage(options);
    page.setDefaultTimeout(120_000);
    const problems: string[] = [];
    page.on('console', (message) => problems.push(message.text()));
    page.on('pageerror', (error) => problems.push(error.message));
    page.on('request', (request) => request.isNavigationRequest() || problems.push(request.url()));
    onTestFinished(async () => {
      await page.close();
      expect(problems).toEqual([]);
    });
    await page.goto(url);
    return page;
  };
}

export async function expectOnlyText(page: Page): Promise<void> {
  expect(await page.evaluate('window.ran')).toBeUndefined();
  expect(await page.locator('#planted, img').count()).toBe(0);
  expect(await page.locator('script').count()).toBe(2);
  expect(await page.locator('main').textContent()).toContain('<b id="planted">');
}

/** Expects that neither the page nor a table scrolls horizontally. */
export async function expectToFit(page: Page): Promise<void> {
  const overflowing = `[document.documentElement, ...document.querySelectorAll('.scroll')]
    .filter((each) => each.scrollWidth > each.clientWidth).map((each) => each.textContent.slice(0, 80))`;
  expect(await page.evaluate(overflowing)).toEqual([]);
}

/** Returns whether the canvas of a chart has a pixel of a colour of the stylesheet. */
export function hasColour(page: Page, chart: string, name: string): Promise<boolean> {
  return page.evaluate(`(() => {
    const canvas = document.querySelector('${chart} canvas');
    const hex = getComputedStyle(canvas).getPropertyValue('--${name}');
    const [r, g, b] = [1, 3, 5].map((at) => parseInt(hex.slice(at, at + 2), 16));
    const copy = new OffscreenCanvas(canvas.width, canvas.height).getContext('2d');
    copy.drawImage(canvas, 0, 0);
    const { data } = copy.getImageData(0, 0, canvas.width, canvas.height);
    return data.some((red, at) => at % 4 === 0 && red === r && data[at + 1] === g && data[at + 2] === b);
  })()`);
}
