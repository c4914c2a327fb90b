/** Opens a file in the browser named by `BROWSER`, or else in the system's default browser. */
import { spawn } from 'node:child_process';
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { printError } from '../../output.ts';

const OPEN_COMMANDS: { readonly [platform: string]: readonly string[] } = {
  darwin: ['open'],
  win32: ['explorer.exe'],
};

/** The browser outlives this process. A missing browser prints a warning and is not an error. */
export function openInBrowser(file: string): Promise<void> {
  const [program = '', ...args] = browserCommand();
  const url = pathToFileURL(resolve(file)).href;
  return new Promise((resolve) => {
    const child = spawn(program, [...args, url], { detached: true, stdio: 'ignore' });
    child.once('spawn', () => {
      child.unref();
      resolve();
    });
    child.once('error', () => {
      printError(`no browser was found (${program}); open the file yourself, or name one: BROWSER=firefox`);
      resolve();
    });
  });
}

function browserCommand(): readonly string[] {
  const browserWords = process.env['BROWSER']?.split(':')[0]?.trim().split(/\s+/) ?? [];
  return browserWords[0] ? browserWords : (OPEN_COMMANDS[process.platform] ?? ['xdg-open']);
}
