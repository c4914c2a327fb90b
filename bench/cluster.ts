/** `npm run bench -- cluster`: the cluster view of a simulation with over 300,000 messages, in the inspector and as a page. */
import { execaSync } from 'execa';
import { mkdirSync, mkdtempSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { chromium } from 'playwright-core';
import { Terminal } from '../harness/views/tui/testing/terminal.ts';
import { statFields } from '../platform/os/process-table.ts';

const CLI_PATH = fileURLToPath(new URL('../harness/cli/main.js', import.meta.url));
const STEPS = 30;
const CLOCK_TICK_MS = 10;

const faultline = (...args: string[]): string =>
  execaSync(process.execPath, [CLI_PATH, ...args], { maxBuffer: 4e8 }).stdout;
const print = (name: string, figure: string): void => console.log(`${name.padEnd(32)} ${figure}`);

mkdirSync('results', { recursive: true });
const results = mkdtempSync(join('results', 'bench-cluster-'));
const run = join(results, 'latest');
try {
  faultline('run', 'raft-kv', '--host', 'sim', '--time', '85s', '--out', results);
  print('messages', faultline('trace', run, '--kind', 'message').split('\n').length.toLocaleString('en'));
  await measureInspector();
  await measurePage(faultline('report', run));
} finally {
  rmSync(results, { recursive: true, force: true });
}

async function measureInspector(): Promise<void> {
  const terminal = new Terminal(process.execPath, [CLI_PATH, 'inspect', run, '--at', '40s'], {
    columns: 160,
    rows: 50,
  });
  const cpuMs = (): number => {
    const fields = statFields(`/proc/${terminal.pid}/stat`);
    return (Number(fields[11]) + Number(fields[12])) * CLOCK_TICK_MS;
  };
  try {
    let screen = await terminal.frame(/event \d+ of/, 600_000);
    print('inspector: opening', `${(cpuMs() / 1000).toFixed(1)} CPU s`);
    for (const [name, key] of Object.entries({ step: 'j', 'step back': 'k', jump: 'n' })) {
      const start = cpuMs();
      const times: number[] = [];
      for (let step = 0; step < STEPS; step++) {
        const before = performance.now();
        terminal.type(key);
        screen = await terminal.frame((next) => next !== screen);
        times.push(performance.now() - before);
      }
      const median = times.sort((a, b) => a - b)[STEPS >> 1]!;
      print(
        `inspector: ${name}`,
        `${median.toFixed(0)} ms, ${((cpuMs() - start) / STEPS).toFixed(0)} CPU ms; goal: under 100 ms`,
      );
    }
  } finally {
    terminal.close();
  }
}

async function measurePage(file: string): Promise<void> {
  print('page: size', `${(statSync(file).size / 1e6).toFixed(1)} MB; goal: under 5 MB`);
  const executablePath = execaSync('which', ['chromium'], { reject: false }).stdout;
  if (executablePath === '') return print('page: step', 'not measured without chromium');
  const browser = await chromium.launch({ executablePath, args: ['--no-sandbox'] });
  try {
    const page = await browser.newPage();
    await page.goto(pathToFileURL(file).href);
    const session = await page.context().newCDPSession(page);
    await session.send('Performance.enable');
    const cpuMs = async (): Promise<number> =>
      1000 *
      (await session.send('Performance.getMetrics')).metrics.find(({ name }) => name === 'ThreadTime')!.value;
    const before = await cpuMs();
    // Reading a height forces the layout.
    const ms = await page.evaluate<number>(`(() => {
      const start = performance.now();
      for (let step = 0; step < ${STEPS}; step++) document.querySelector('[data-cluster=ArrowDown]').click(), document.body.offsetHeight;
      return (performance.now() - start) / ${STEPS};
    })()`);
    print(
      'page: step',
      `${ms.toFixed(0)} ms, ${(((await cpuMs()) - before) / STEPS).toFixed(0)} CPU ms; goal: under 100 ms`,
    );
  } finally {
    await browser.close();
  }
}
