/** Looks up how a service is configured: by a variable, a command-line option or a line of a mounted file. */
import { readdirSync, statSync } from 'node:fs';
import { join, posix } from 'node:path';
import { parseDocument } from 'yaml';
import { readTextFile } from '../../../../platform/node/text-file.ts';
import { escapeRegExp } from '../../../../platform/text/escape.ts';
import type { Service } from './project.ts';

/** A larger file is data, not configuration. */
const MAX_CONFIG_FILE_BYTES = 256 * 1024;
export const SHELL_NAME = /^(ba|da|a|z)?sh$/;
const CONFIG_FILE_NAME = /\.(conf|cnf|cfg|ini|ya?ml|toml|properties)$/;
const SHELL_WORD = /(?:[^\s"'\\;&|<>()]|\\.|"(?:[^"\\]|\\.)*"|'[^']*')+/gs;

/**
 * Returns the value of a setting. A name in capitals is a variable, which `NAME_FILE` may replace. Any other name is an
 * option, as in `--port 1` or `--port=1`, or else starts a line of a configuration file, as in `port 1` or `port = 1`.
 * A name with dots can also be a path in a YAML file.
 */
export function findSetting(service: Service, name: string): string | undefined {
  const { environment } = service.model;
  if (name === name.toUpperCase()) {
    const file = environment[`${name}_FILE`];
    const assigned = commandWordsOf(service)
      .findLast((word) => word.startsWith(`${name}=`))
      ?.slice(name.length + 1);
    const value = file ? mountedText(service, file)?.replace(/\n+$/, '') : undefined;
    return environment[name] || value || (assigned?.includes('$') ? undefined : assigned);
  }
  // MySQL and others treat `-` and `_` in names alike.
  const pattern = escapeRegExp(name).replaceAll(/[-_]/g, '[-_]');
  const words = commandWordsOf(service);
  const option = new RegExp(`^(?:--?${pattern}(?:[= ](.*))?|${pattern}=(.*))$`, 's');
  const index = words.findLastIndex((word) => option.test(word));
  if (index >= 0) {
    const [, attached, assigned] = option.exec(words[index]!)!;
    const next = words[index + 1] ?? '';
    return attached ?? assigned ?? (next.startsWith('--') ? '' : next);
  }
  const nested = name.includes('.') ? readConfigFiles(service).map((text) => valueAt(text, name)) : [];
  const line = new RegExp(`^[ \\t]*${pattern}(?:[ \\t]*[=:][ \\t]*|[ \\t]+|$)(.*?)[ \\t]*$`, 'gim');
  const value = [...readConfigFiles(service).join('\n').matchAll(line)].at(-1)?.[1];
  return value?.replace(/^(["'])(.*)\1$/, '$2') ?? nested.findLast((one) => one !== undefined);
}

/** Returns the scalar at a path such as `net.port`, if `text` is YAML. */
function valueAt(text: string, path: string): string | undefined {
  const value = readOrUndefined(() => parseDocument(text, { schema: 'failsafe' }).getIn(path.split('.')));
  return typeof value === 'string' ? value : undefined;
}

/**
 * Returns the words of the entrypoint and the command. Shell scripts, inline or mounted, are split, with the service's
 * variables expanded. So are variables that hold options, such as `REDIS_ARGS`.
 */
export function commandWordsOf(service: Service): readonly string[] {
  const { entrypoint, command, environment } = service.model;
  const argv = [...(entrypoint ?? []), ...(command ?? [])];
  const hasShell = argv.some((word) => SHELL_NAME.test(posix.basename(word)));
  const options = Object.entries(environment).flatMap(([name, value]) =>
    /_(ARGS|FLAGS)$/.test(name) && value ? shellWords(value, service) : [],
  );
  const words = argv.flatMap((word) => (hasShell ? shellWords(word, service) : word));
  const scripts = words.flatMap((word) => {
    const text = mountedText(service, word) ?? '';
    return word.endsWith('.sh') || /^#!.*sh\b/.test(text)
      ? shellWords(text.replaceAll(/^\s*#.*$/gm, ''), service)
      : [];
  });
  return [...scripts, ...words, ...options];
}

/** Returns the command, the variables' values, and the mounted scripts and configuration files that the service uses. */
export function collectServiceConfigText(service: Service): string {
  const mountedTexts = commandWordsOf(service).flatMap((word) => mountedText(service, word) ?? []);
  const scripts = readMountedFiles(service, (target) => target.startsWith('/docker-entrypoint-initdb.d'));
  const values = Object.values(service.model.environment);
  return [
    commandWordsOf(service).join(' '),
    ...values,
    ...mountedTexts,
    ...scripts,
    ...readConfigFiles(service),
  ].join('\n');
}

/** Returns the configuration files that the command names or, if it names none, those that are mounted. */
function readConfigFiles(service: Service): readonly string[] {
  const paths = commandWordsOf(service).map((word) => word.replace(/^--?[\w.-]+=/, ''));
  const configPaths = [...new Set(paths.filter((path) => CONFIG_FILE_NAME.test(path)))];
  const texts = configPaths.flatMap((path) => mountedText(service, path) ?? []);
  if (texts.length > 0) return texts;
  // The official images of Redis read no file unless the command names it.
  const isUnread = (target: string): boolean =>
    /^(\/usr\/local)?\/etc\/(redis|valkey)/.test(target) && service.model.build === undefined;
  return readMountedFiles(service, (target) => CONFIG_FILE_NAME.test(target) && !isUnread(target));
}

/** Returns the contents of the mounted files, and of the files directly in mounted folders, whose paths are wanted. */
function readMountedFiles(service: Service, isWanted: (target: string) => boolean): readonly string[] {
  const targets = service.mounts.flatMap((mount) => {
    const names = mount.type === 'bind' ? readOrUndefined(() => readdirSync(mount.source)) : undefined;
    return names?.map((name) => posix.join(mount.target, name)) ?? mount.target;
  });
  return targets.filter(isWanted).flatMap((target) => mountedText(service, target) ?? []);
}

/** Returns the text of a file in the container, if a bind mount, config or secret supplies it. */
export function mountedText({ mounts, model }: Service, path: string): string | undefined {
  const target = posix.resolve(model.working_dir ?? '/', path);
  const [mount] = mounts
    .filter((one) => target === one.target || target.startsWith(`${one.target}/`))
    .sort((a, b) => b.target.length - a.target.length);
  if (mount?.type === 'text') return mount.text;
  if (mount?.type !== 'bind') return undefined;
  const file = join(mount.source, target.slice(mount.target.length));
  return readOrUndefined(() => {
    const stat = statSync(file);
    return stat.isFile() && stat.size <= MAX_CONFIG_FILE_BYTES ? readTextFile(file) : undefined;
  });
}

function shellWords(script: string, service: Service): readonly string[] {
  const { environment } = service.model;
  const expand = (text: string): string =>
    text.replaceAll(
      /\\(.)|\$(?:(\w+)|\{(\w+)(?::?-([^}]*))?\})|\$\((?:cat|<) *([^\s)]+)\)/gs,
      (all, escaped?: string, name?: string, braced?: string, fallback?: string, file?: string) =>
        escaped ??
        (file === undefined
          ? (environment[name ?? braced!] ?? fallback ?? all)
          : (mountedText(service, file)?.trimEnd() ?? all)),
    );
  return (script.replaceAll('\\\n', ' ').match(SHELL_WORD) ?? []).map((word) =>
    word.replaceAll(
      /'([^']*)'|"((?:[^"\\]|\\.)*)"|((?:[^"'\\]|\\.)+)/gs,
      (_, literal?: string, quoted?: string, unquoted?: string) => literal ?? expand(quoted ?? unquoted!),
    ),
  );
}

/** A mounted path may be missing, unreadable or binary. */
export function readOrUndefined<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}
