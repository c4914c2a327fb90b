/**
 * `npm run pictures`: regenerates the screenshots in `docs/pictures/`. Captures the dashboard
 * and the inspector in a real terminal, and the pages of a run and a campaign in a real browser.
 */
import { execaSync } from 'execa';
import { readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { chromium, type Locator, type Page } from 'playwright-core';
import { renderSvg } from '../harness/views/tui/testing/svg.ts';
import { Terminal } from '../harness/views/tui/testing/terminal.ts';

const CLI_PATH = fileURLToPath(new URL('../harness/cli/main.js', import.meta.url));
const PICTURES_FOLDER = join('docs', 'pictures');
const TERMINAL_SIZE = { columns: 110, rows: 36 };

// Use a typical results folder, since its path appears in the pictures.
const resultsFolder = join('results', 'pictures');
rmSync(resultsFolder, { recursive: true, force: true });
try {
  const plan = ['run', 'plans/raft-kv.yaml', '--time', '20s', '--out', resultsFolder];
  // Capture the second half of the run, while a fault is active.
  const isBroken = (screen: string): boolean => / 1[2-9]\.\d s, until /.test(screen) && / ✗ /.test(screen);
  await captureTerminalScreenshot('dashboard', plan, [{ expectedScreen: isBroken, keys: '\x03' }]);
  const bug = ['run', 'plans/bugs/raft-kv/stale-read.yaml', '--out', resultsFolder];
  execaSync(process.execPath, [CLI_PATH, ...bug]);
  const runs = join(resultsFolder, 'bug-stale-read');
  const run = join(runs, readdirSync(runs).sort().at(-1)!);
  await captureTerminalScreenshot(
    'inspector',
    ['inspect', run],
    [
      { expectedScreen: '[1: summary]', keys: '4' },
      { expectedScreen: 'not to scale', keys: '\x1b[D' },
      { expectedScreen: 'it could come next', keys: 'q' },
    ],
  );
  execaSync(process.execPath, [CLI_PATH, 'run', 'scenes/longest-log', '--out', resultsFolder]);
  await capturePageScreenshot('cluster', join(resultsFolder, 'latest'), 1100, showLastElection);
  await capturePageScreenshot('report', run, 1750);
  await capturePageScreenshot('campaign', recordCampaign(), 1400);
} finally {
  rmSync(resultsFolder, { recursive: true, force: true });
}

interface ScreenStep {
  readonly expectedScreen: string | RegExp | ((screen: string) => boolean);
  /** Keys to type once the screen matches `expectedScreen`. */
  readonly keys: string;
}

/** Runs a command and captures its screen at the last step, whose keys must end the command. */
async function captureTerminalScreenshot(
  name: string,
  args: readonly string[],
  steps: readonly ScreenStep[],
): Promise<void> {
  const terminal = new Terminal(process.execPath, [CLI_PATH, ...args], TERMINAL_SIZE);
  try {
    for (const [at, { expectedScreen, keys }] of steps.entries()) {
      await terminal.frame(expectedScreen, 120_000);
      if (at === steps.length - 1) {
        const title = `faultline ${args.slice(0, 2).join(' ')}`;
        writeFileSync(
          join(PICTURES_FOLDER, `${name}.svg`),
          renderSvg(terminal.styledRows(), { title, columns: TERMINAL_SIZE.columns }),
        );
        console.log(`${join(PICTURES_FOLDER, name)}.svg`);
      }
      terminal.type(keys);
    }
    await terminal.whenExited;
  } finally {
    terminal.close();
  }
}

/** Explores a seeded bug, and returns the campaign's folder. */
function recordCampaign(): string {
  const plan = 'plans/bugs/raft-kv/stale-read.yaml --host sim --time 6s --set expect=valid';
  const space = '--set explore.faults=[partition,crash,pause] --set explore.rate=200/s';
  const args = `explore ${plan} ${space} --seeds 120 --keep-going --no-steer`.split(' ');
  execaSync(process.execPath, [CLI_PATH, ...args, '--out', resultsFolder], { reject: false });
  const parent = join(resultsFolder, 'bug-stale-read');
  const name = readdirSync(parent).find((entryName) => entryName.startsWith('explored-'))!;
  return join(parent, name);
}

async function showLastElection(page: Page): Promise<Locator> {
  while (!(await page.locator('.is-selected').textContent())!.includes('→ leader'))
    await page.locator('[data-cluster=N]').click();
  await page.locator('#cluster h2').click();
  return page.locator('#cluster');
}

/** Captures the top of the page of a run or campaign, or the chosen part, in a browser. */
async function capturePageScreenshot(
  name: string,
  folder: string,
  height: number,
  choose?: (page: Page) => Promise<Locator>,
): Promise<void> {
  const executablePath = execaSync('which', ['chromium'], { reject: false }).stdout;
  if (executablePath === '') {
    console.log(`no chromium here: ${name}.png stays as it is`);
    return;
  }
  execaSync(process.execPath, [CLI_PATH, 'report', folder]);
  const browser = await chromium.launch({ executablePath, args: ['--no-sandbox'] });
  try {
    const page = await browser.newPage({ viewport: { width: 1100, height }, colorScheme: 'light' });
    await page.goto(pathToFileURL(join(folder, 'report.html')).href);
    await ((await choose?.(page)) ?? page).screenshot({ path: join(PICTURES_FOLDER, `${name}.png`) });
    // The package contains the pictures, and a palette takes a third of the space.
    execaSync('pngquant', ['--force', '--ext', '.png', '64', join(PICTURES_FOLDER, `${name}.png`)]);
    console.log(join(PICTURES_FOLDER, `${name}.png`));
  } finally {
    await browser.close();
  }
}
