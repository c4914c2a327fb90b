/**
 * Tells from `/proc` whether a start script may still be setting its server up. A shell has then started something in the background, and
 * has gone on to a command that is no server. What a script in another language does cannot be seen, so it counts while it runs the server.
 */
import { readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { basename, extname } from 'node:path';
import { statFields } from './process-table.ts';

const SHELL = /^(?:(?:a|ba|da|k|mk|z)?sh|busybox)$/;
/** Their first operand is a script, a module or code. */
const INTERPRETER = /^(?:node(?:js)?|python|ruby|perl)[\d.]*$/;
/** These also have commands, as in `php artisan serve`, so only a file name counts as a script. */
const RUNNER = /^(?:php|bun|deno)[\d.]*$/;
const OPTION_WITH_VALUE =
  /^(?:-[rCXWd]|--(?:require|import|(?:experimental-)?loader|env-file(?:-if-exists)?|watch-path|conditions|run))$/;
/** Package managers and reloaders keep running beside a development server. They are in a package, are a command in `bin`, or have a known name. */
const INSTALLED =
  /(?:^|\/)(?:(?:node_modules|(?:site|dist)-packages|\.yarn|corepack)\/|(?:yarn|pnpm|npm-cli)\.c?js$)|[^.]\/s?bin\/[^./]+$/;
/** The inode in a row of a TCP table whose state is LISTEN. */
const LISTENING_ROW = /^ *\d+: \S+ \S+ 0A(?: +\S+){5} +(\d+)/gm;

interface Process {
  readonly pid: number;
  readonly parent: number;
  readonly start: number;
}

/** `pids` are all descendants of `commands` commands. A further process without a parent among them is a daemon. */
export function isScriptBusy(pids: readonly number[], commands: number): boolean {
  const processes = pids.map(processOf).sort((a, b) => a.start - b.start || a.pid - b.pid);
  const childrenOf = (pid: number): readonly number[] =>
    processes.filter(({ parent }) => parent === pid).map((child) => child.pid);
  const serves = (pid: number): boolean => listens(pid) || childrenOf(pid).some(serves);
  const hasDaemon = processes.filter(({ parent }) => !pids.includes(parent)).length > commands;

  const isBusyShell = (pid: number): boolean => {
    if (!SHELL.test(basename(linkOf(pid, 'exe')))) return false;
    const children = childrenOf(pid);
    const foreground = lastPipelineOf(children);
    return (hasDaemon || foreground.length < children.length) && !foreground.some(serves);
  };
  const isLauncher = (pid: number): boolean => {
    const script = ownScriptOf(pid);
    if (script === undefined || listens(pid)) return false;

    // The reloaders of Django and Flask run their own script again.
    const servers = childrenOf(pid).filter(serves);
    const isReloader = servers.flatMap(argumentsOf).some((one) => basename(one) === basename(script));
    return servers.length > 0 && !isReloader;
  };
  return pids.some((pid) => isBusyShell(pid) || isLauncher(pid));
}

/** Returns the script that a process interprets, unless that is an installed tool. */
function ownScriptOf(pid: number): string | undefined {
  const all = argumentsOf(pid);
  const script = all.find((one, at) => !one.startsWith('-') && !OPTION_WITH_VALUE.test(all[at - 1] ?? ''));
  if (!script || INSTALLED.test(script)) return undefined;

  const program = basename(linkOf(pid, 'exe'));
  return INTERPRETER.test(program) || (RUNNER.test(program) && extname(script) !== '') ? script : undefined;
}

const argumentsOf = (pid: number): readonly string[] =>
  orElse([], () => readFileSync(`/proc/${pid}/cmdline`, 'utf8').split('\0').slice(1));

function processOf(pid: number): Process {
  const fields = statFields(`/proc/${pid}/stat`);
  return { pid, parent: Number(fields[1]), start: Number(fields[19]) };
}

/** `siblings` are in the order of their starts. */
function lastPipelineOf(siblings: readonly number[]): readonly number[] {
  const feedsNext = (pid: number, at: number): boolean =>
    linkOf(pid, 'fd/1').startsWith('pipe:') && linkOf(pid, 'fd/1') === linkOf(siblings[at + 1]!, 'fd/0');
  return siblings.slice(siblings.slice(0, -1).findLastIndex((pid, at) => !feedsNext(pid, at)) + 1);
}

function listens(pid: number): boolean {
  const tables = ['tcp', 'tcp6'].map((name) =>
    orElse('', () => readFileSync(`/proc/${pid}/net/${name}`, 'latin1')),
  );
  const sockets = [...tables.join('').matchAll(LISTENING_ROW)].map(([, inode]) => `socket:[${inode}]`);
  return orElse([], () => readdirSync(`/proc/${pid}/fd`)).some((fd) =>
    sockets.includes(linkOf(pid, `fd/${fd}`)),
  );
}

const linkOf = (pid: number, name: string): string => orElse('', () => readlinkSync(`/proc/${pid}/${name}`));

/** A process may exit or close a descriptor at any time. */
function orElse<T>(fallback: T, read: () => T): T {
  try {
    return read();
  } catch {
    return fallback;
  }
}
