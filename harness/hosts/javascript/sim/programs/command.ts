/** Finds the Node.js process that a command starts: `node FILE`, or what leads to it, such as `npm start`. Nothing is run or downloaded. */
import { dirname } from 'node:path';
import { splitWords } from '../../../../../platform/text/shell-words.ts';
import { findManifest, findScript, findScriptOfPackage, type Script } from './installed.ts';
import { npmVariables } from './npm-variables.ts';

export interface NodeCommand {
  readonly flags: readonly string[];
  readonly entry: string;
  readonly args: readonly string[];
  readonly envFiles: readonly { readonly path: string; readonly isOptional: boolean }[];
  /** The modules of `--require` and `--import`. */
  readonly preloads: readonly { readonly specifier: string; readonly isRequired: boolean }[];
  /** Whether tsx would load the modules. */
  readonly usesTsx: boolean;
  /** What npm and the script's own assignments add to the environment. */
  readonly variables: { readonly [name: string]: string };
  /** Set if npm changes the working directory. */
  readonly packageFolder?: string;
}

/** `problem` completes "host `sim` cannot run". `advice` is set if another host would not help. */
export type ParsedCommand = NodeCommand | { readonly problem: string; readonly advice?: string };

const NODE = /(^|[\\/])node(js)?(\.exe)?$/i;
/**
 * The flags of Node.js that a program may have without further handling here. Each is applied by `globals/flags.ts`, turns on a
 * feature that the simulator always has, or only adds diagnostics to the output.
 */
const PLAIN_FLAG =
  /^--(enable-source-maps|stack[-_]trace[-_]limit=\d+|no-(warnings|deprecation)|trace-(warnings|deprecation|uncaught)|disable-warning=.+|max[-_](old|semi)[-_]space[-_]size(-percentage)?=\d+|heapsnapshot-near-heap-limit=\d+|report-on-fatalerror|experimental-(sqlite|(strip|transform)-types)|unhandled-rejections=(throw|strict)|use-(bundled|openssl|system)-ca|dns-result-order=(ipv[46]first|verbatim))$/;
const FLAG_WITH_VALUE = /^(--env-file|--env-file-if-exists|--import|--require|-r|--loader)(?:=(.+))?$/;
/** The simulator translates TypeScript itself. */
const TYPESCRIPT_LOADER = /^tsx(\/(esm|cjs))?$/;
const ASSIGNMENT = /^([A-Za-z_]\w*)=(.*)$/s;
/** What a shell would interpret, in the second group. The first skips what quotes protect. */
const SHELL_SYNTAX =
  /(\\.|'[^']*'|"(?:[^"\\$`]|\\.)*")|(\$\{[^}]*\}|\$\w+|\$\(?|&&|\|\||\d?>>?|[&|;<()`*?\n]|(?<!\S)[~#])|"(?:[^"\\$`]|\\.)*(\$\{[^}]*\}|\$\w+|[$`])/gs;
const NPM_QUIET_FLAG = /^(-s|--silent|-q|--quiet)$/;
/** These decide only whether npx may download. */
const NPX_FLAG = /^(-y|--yes|--no|--no-install|--offline|-q|--quiet|--)$/;
/** Scripts that run each other in a cycle end here. */
const MAX_DEPTH = 10;

/** `folder` is where the command is typed. */
export function parseCommand(argv: readonly string[], folder: string, depth = 0): ParsedCommand {
  const [program = '', ...words] = argv;
  const name = program.replace(/^.*[\\/]|\.cmd$/g, '');
  if (depth > MAX_DEPTH) return { problem: 'scripts that start each other without end' };
  if (NODE.test(program)) return parseNode(words);
  if (name === 'tsx') return words[0] === 'watch' ? { problem: '`tsx watch`' } : parseNode(words, true);
  if (name === 'npm') return parseNpm(words, folder, depth + 1);
  if (name === 'npx') return parseNpx(words, folder, depth + 1);
  if (name === 'env' || name === 'cross-env') return parseAssignments(words, folder, depth + 1);

  const script = findScript(program, folder);
  return script === undefined
    ? { problem: `the command \`${program}\`, which is no installed Node.js script` }
    : parseScript(script, words, folder, depth + 1);
}

/** Reads a value of NODE_OPTIONS, whose flags precede those of the command. */
export function parseNodeOptions(options = ''): ParsedCommand {
  const parsed = parseNode([...(splitWords(options) ?? [options]), '']);
  if ('problem' in parsed) return { problem: `${parsed.problem} in NODE_OPTIONS` };
  return parsed.entry === '' ? parsed : { problem: `\`${parsed.entry}\` in NODE_OPTIONS` };
}

function parseNode(words: readonly string[], isTsx = false): ParsedCommand {
  const envFiles: NodeCommand['envFiles'][number][] = [];
  const preloads: NodeCommand['preloads'][number][] = [];
  let usesTsx = isTsx;
  let at = 0;
  for (; words[at]?.startsWith('-'); at++) {
    if (PLAIN_FLAG.test(words[at]!)) continue;
    const [, flag, attached] = FLAG_WITH_VALUE.exec(words[at]!) ?? [];
    if (flag === undefined) return { problem: `the Node.js flag \`${words[at]}\`` };

    const value = attached ?? words[++at] ?? '';
    if (flag.startsWith('--env-file')) envFiles.push({ path: value, isOptional: flag !== '--env-file' });
    else if (TYPESCRIPT_LOADER.test(value)) usesTsx = true;
    else if (flag === '--loader') return { problem: `the Node.js flag \`--loader ${value}\`` };
    else preloads.push({ specifier: value, isRequired: flag !== '--import' });
  }

  const entry = words[at];
  if (entry === undefined) return { problem: '`node` without a file' };
  return {
    flags: words.slice(0, at),
    entry,
    args: words.slice(at + 1),
    envFiles,
    preloads,
    usesTsx,
    variables: {},
  };
}

function parseNpm(words: readonly string[], folder: string, depth: number): ParsedCommand {
  const end = words.includes('--') ? words.indexOf('--') : words.length;
  const flags = words.slice(0, end).filter((word) => word.startsWith('-'));
  const unknown = flags.find((flag) => flag !== '--ignore-scripts' && !NPM_QUIET_FLAG.test(flag));
  if (unknown !== undefined) return { problem: `the flag \`${unknown}\` of npm` };

  const [command = '', ...rest] = words.filter((word, at) => at > end || !word.startsWith('-'));
  if (command === 'exec') return parseNpx(rest, folder, depth);
  if (!/^(start|run|run-script)$/.test(command)) return { problem: `the command \`npm ${command}\`` };
  const [name = '', ...args] = command === 'start' ? [command, ...rest] : rest;

  const manifest = findManifest(folder);
  if (manifest === undefined)
    return { problem: `\`npm ${command}\`, because there is no readable package.json` };
  const { scripts = {} } = manifest.fields;
  const text: unknown = scripts[name] ?? (name === 'start' ? 'node server.js' : undefined);
  if (typeof text !== 'string')
    return { problem: `the script \`${name}\`, which package.json lacks`, advice: 'check its name' };
  const hook = [`pre${name}`, `post${name}`].find((other) => scripts[other]);
  if (hook !== undefined && !flags.includes('--ignore-scripts'))
    return { problem: `the script \`${hook}\` as a second process; \`--ignore-scripts\` makes npm skip it` };

  const syntax = [...text.trim().matchAll(SHELL_SYNTAX)].find(([, quoted]) => quoted === undefined);
  const script = splitWords(text);
  if (syntax !== undefined || script === undefined) {
    const part = syntax === undefined ? 'an open quote' : JSON.stringify(syntax[2] ?? syntax[3]);
    return { problem: `the script \`${name}\`, because ${part} in \`${text}\` needs a shell` };
  }

  const packageFolder = dirname(manifest.path);
  const parsed = parseAssignments([...script, ...args], packageFolder, depth);
  if ('problem' in parsed) return { problem: `${parsed.problem}, in the script \`${name}\`` };
  const own = npmVariables(folder, {
    command: command === 'start' ? command : 'run',
    event: name,
    script: text,
  });
  return { packageFolder, ...parsed, variables: { ...own, ...parsed.variables } };
}

function parseNpx(words: readonly string[], folder: string, depth: number): ParsedCommand {
  const at = words.findIndex((word) => !NPX_FLAG.test(word));
  const [name, ...args] = at < 0 ? [] : words.slice(at);
  if (name === undefined) return { problem: '`npx` without a name' };
  if (name.startsWith('-')) return { problem: `the flag \`${name}\` of npx` };

  const isKnown = /^(node|tsx|cross-env)$/.test(name);
  const script = isKnown ? undefined : (findScriptOfPackage(name, folder) ?? findScript(name, folder));
  if (!isKnown && script === undefined)
    return {
      problem: `\`npx ${name}\`, because no such Node.js script is installed, and nothing is downloaded`,
    };

  const parsed = script
    ? parseScript(script, args, folder, depth)
    : parseCommand([name, ...args], folder, depth);
  if ('problem' in parsed) return parsed;
  const own = npmVariables(folder, { command: 'exec', event: 'npx', script: name });
  return { ...parsed, variables: { ...own, ...parsed.variables } };
}

function parseScript(
  { interpreter, path }: Script,
  args: readonly string[],
  folder: string,
  depth: number,
): ParsedCommand {
  return parseAssignments([...interpreter, path, ...args], folder, depth);
}

/** Reads `NAME=VALUE… [exec] COMMAND`. */
function parseAssignments(words: readonly string[], folder: string, depth: number): ParsedCommand {
  const count = [...words, ''].findIndex((word) => !ASSIGNMENT.test(word));
  const parsed = parseCommand(words.slice(words[count] === 'exec' ? count + 1 : count), folder, depth);
  if ('problem' in parsed) return parsed;

  const assigned = words.slice(0, count).map((word) => ASSIGNMENT.exec(word)!.slice(1) as [string, string]);
  return { ...parsed, variables: { ...Object.fromEntries(assigned), ...parsed.variables } };
}
