import { execFileSync } from 'node:child_process';
import { afterEach, expect, it } from 'vitest';
import { Terminal } from './terminal.ts';

const openTerminals: Terminal[] = [];
afterEach(() => {
  for (const terminal of openTerminals.splice(0)) terminal.close();
});

function startShell(script: string, size = { columns: 40, rows: 5 }): Terminal {
  const terminal = new Terminal('/bin/sh', ['-c', script], size);
  openTerminals.push(terminal);
  return terminal;
}

it('in the test terminal, text that a command has erased is in the raw output but not on the screen', async () => {
  const terminal = startShell(`printf 'first\\033[2J\\033[Hsecond'; read answer; echo "got $answer"; exit 3`);
  expect(await terminal.waitForScreen('second')).not.toContain('first');
  expect(terminal.rawOutput()).toContain('first');
  terminal.type('yes\r');
  await terminal.waitForScreen('got yes');
  expect(await terminal.whenExited).toBe(3);
  expect(terminal.lines()).toHaveLength(5);
});

it('a command in the test terminal sees the initial size and each resize', async () => {
  const terminal = startShell(`trap 'stty size' WINCH; stty size; while :; do sleep 0.05; done`);
  await terminal.waitForScreen('5 40');
  terminal.resize(60, 7);
  await terminal.waitForScreen('7 60');
});

it('a timeout while waiting on the test terminal reports the content of the screen', async () => {
  const terminal = startShell('echo something else');
  await expect(terminal.waitForScreen('the thing')).rejects.toThrow(
    /never showed the thing[^]*something else/,
  );
});

it.runIf(process.platform === 'linux')(
  'a command that exits before its long output is read still shows the last line',
  async () => {
    const terminal = startShell(`read go; seq 1500; echo the end`);
    terminal.type('\r');
    // Blocks the event loop until the command has exited, so that the output and the hangup are pending together.
    execFileSync('tail', ['--pid', String(terminal.pid), '--sleep-interval', '0.02', '-f', '/dev/null']);
    await terminal.whenExited;
    expect(terminal.text()).toContain('the end');
  },
);
