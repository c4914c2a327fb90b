/** Reads the commands of a script: which program one runs, what its step is called, and what `ssh` is asked for. */
import { basename } from 'node:path';
import { shellWord, splitWords } from '../../../../platform/text/shell-words.ts';

/** Programs that reach no node, whatever their arguments are. */
export const LOCAL_TOOLS: readonly string[] = `
  awk base64 basename bc cat chgrp chmod chown clear cmp column comm cp cut date dd df diff dirname du echo egrep envsubst expr false
  fgrep find fold gawk getent getopt grep gunzip gzip head hostname id install jq ln logger ls mail mawk md5sum mkdir mkfifo mktemp mv nl
  nproc od paste printenv printf ps pwd readlink realpath rev rm rmdir sed seq sha1sum sha256sum shuf sleep sort stat sync tac tail tar
  tee test touch tput tr true tty uname uniq uuidgen wc which whoami yes yq zcat`
  .trim()
  .split(/\s+/);

/** Programs that run the rest of their arguments, each with those of its options that take a value. */
const WRAPPERS = new Map([
  ['sudo', /^-[A-Za-z]*[CDghpRrTtUu]$|^--(user|group)$/],
  ['env', /^-[uC]$/],
  ['timeout', /^-[ks]$/],
  ['nice', /^-n$/],
  ['nohup', /^$/],
  ['setsid', /^$/],
  ['time', /^-[fo]$/],
]);
/** Their plain arguments name a database, a file or a process. */
const WITHOUT_SUBCOMMANDS = [
  'psql',
  'mysql',
  'mariadb',
  'curl',
  'wget',
  'pg_controldata',
  'pkill',
  'killall',
];
const SSH_OPTION = /^-([^BbcDEeFIiJLlmOoPpQRSWw]*)(?:(.)(.*))?$/s;
/** After this many ms, Linux gives up on a connection. */
const CONNECT_TIMEOUT_MS = 127_000;

/** Removes leading assignments, and wrappers such as `sudo -u postgres`. */
export function unwrapped(argv: readonly string[]): readonly string[] {
  const [first = '', ...rest] = argv;
  if (/^\w+=/.test(first)) return unwrapped(rest);
  const takesValue = WRAPPERS.get(basename(first));
  if (takesValue === undefined) return argv;
  while (rest[0]?.startsWith('-')) rest.splice(0, takesValue.test(rest[0]) ? 2 : 1);
  return unwrapped(rest.slice(basename(first) === 'timeout' ? 1 : 0));
}

/** Returns the program and its subcommand, such as `pg_ctl promote`. It must be the same in every run, so it has no node's name. */
export function labelOf(argv: readonly string[], isNode: (word: string) => boolean): string {
  const [program = 'sh', ...args] = unwrapped(argv);
  const name = basename(program);
  const isSubcommand = (word: string, at: number): boolean =>
    /^[a-z][a-z_-]+$/i.test(word) && word !== 'on' && !isNode(word) && !/^-[^=]*$/.test(args[at - 1] ?? '');
  const subcommand =
    LOCAL_TOOLS.includes(name) || WITHOUT_SUBCOMMANDS.includes(name) ? undefined : args.find(isSubcommand);
  return subcommand === undefined ? name : `${name} ${subcommand}`;
}

/** Returns the words of the first command in a line of shell that does more than prepare the next. */
export function firstCommandOf(text: string): readonly string[] {
  const commands = (text.match(/(?:'[^']*'|"(?:[^"\\]|\\.)*"|\\.|[^;&|\n()'"\\])+/gs) ?? [])
    .map((command) => unwrapped(splitWords(command) ?? []))
    .filter(([program = 'cd']) => !/^(cd|set|export|source|\.|#.*)$/.test(program));
  return commands[0] ?? [];
}

/** `*` in the pattern stands for any text. The program may be named with or without its folder. */
export function matchesCommand(pattern: string, argv: readonly string[]): boolean {
  const expression = new RegExp(`^${pattern.trim().split('*').map(RegExp.escape).join('.*')}$`, 's');
  const [program = '', ...args] = unwrapped(argv);
  return [argv, [program, ...args], [basename(program), ...args]].some((words) =>
    [words, words.map(shellWord)].some((spelling) => expression.test(spelling.join(' '))),
  );
}

export interface SshRequest {
  readonly host: string | undefined;
  /** Empty if the shell reads its commands from the input. */
  readonly command: string;
  readonly readsInput: boolean;
  readonly connectTimeout: number;
  /** An option that asks for something other than a command. */
  readonly unsupported: string | undefined;
}

export function parseSshArguments(args: readonly string[]): SshRequest {
  const rest = [...args];
  let destination: string | undefined;
  let letters = '';
  let connectTimeout = CONNECT_TIMEOUT_MS;
  // Options may also follow the destination.
  for (let hasOptions = true; rest.length > 0;) {
    const option = hasOptions ? SSH_OPTION.exec(rest[0]!) : null;
    if (option === null && destination !== undefined) break;
    const word = rest.shift()!;
    if (option === null) destination = word;
    else if (word === '--') hasOptions = false;
    else {
      const [, flags, letter = '', attached] = option;
      letters += flags + letter;
      const value = letter === '' ? '' : attached || (rest.shift() ?? '');
      const seconds = Number(/^ConnectTimeout[= ]+(\d+)/i.exec(value)?.[1]);
      if (seconds > 0) connectTimeout = seconds * 1000;
    }
  }
  return {
    host: destination?.replace(/^(ssh:\/\/)?(.*@)?|:\d+$/g, ''),
    command: rest.join(' '),
    readsInput: !/[nf]/.test(letters),
    connectTimeout,
    unsupported: /[DLNRWs]/.exec(letters)?.[0],
  };
}
