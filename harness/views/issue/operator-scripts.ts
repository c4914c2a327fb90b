/** The operator's scripts that a run had as procedures, as a report quotes them. */
import { readFileSync, statSync } from 'node:fs';
import { basename } from 'node:path';
import type { Fault } from '../../../checkers/run/faults.ts';
import { getOwnProperty } from '../../../history/json.ts';
import { shellWord } from '../../../platform/text/shell-words.ts';
import type { Plan } from '../../plan/index.ts';
import { procedureCallsOf } from '../../plan/procedures.ts';
import type { Secrets } from '../../secrets/secrets.ts';
import { hasInputChanged } from '../../store/inputs.ts';
import { isSafeFile } from '../../store/run-files.ts';
import { codeBlock, prose } from './markdown.ts';

const MAX_SCRIPT_BYTES = 32_768;
/** Clients, each with the option that precedes its password. The names of these options do not mark a secret. */
const PASSWORD_OPTIONS = [
  ['(?:redis|valkey)-cli', '-a +'],
  ['mysql\\w*|mariadb', '-p'],
  ['sshpass|mongosh', '-p *'],
  ['curl|etcdctl', `(?:-\\w*u|--user)[ =]*["']?[^\\s:]+:`],
].map(
  ([client, option]) =>
    new RegExp(
      String.raw`(\b(?:${client})\b(?:\\\r?\n|.)*?\s${option})(?:'[^']*'|"[^"$]*"|(?!\$)(?:(?!;\s)[^\s"')])+)`,
      'g',
    ),
);

export interface OperatorScript {
  readonly name: string;
  /** With the arguments as the plan has them, such as `{leader}`. */
  readonly invocation: string;
  /** Undefined if the file cannot be quoted. */
  readonly lines: readonly string[] | undefined;
  readonly hasChanged: boolean;
}

/** Returns the scripts that took one of the steps in `faults`, and adds their passwords to `secrets`. */
export function operatorScriptsOf(
  runFolder: string,
  plan: Plan,
  faults: readonly Fault[],
  secrets: Secrets,
): readonly OperatorScript[] {
  const names = new Set(faults.map(scriptNameOf));
  const folders = [process.cwd(), (plan.system.described ?? plan.system.extension)?.folder ?? []].flat();
  return procedureCallsOf(plan)
    .filter(({ module }) => names.has(basename(module)))
    .map(({ module, args = [] }) => {
      const name = basename(module);
      const text = readScript(module, folders);
      if (text !== undefined) secrets.addWrittenIn(text);
      return {
        name,
        invocation: [`./${name}`, ...args].map(shellWord).join(' '),
        lines: text?.trimEnd().split(/\r?\n/),
        hasChanged: hasInputChanged(runFolder, module),
      };
    });
}

/** A stored plan may name any file, so only a script within the project is read. */
function readScript(file: string, folders: readonly string[]): string | undefined {
  if (!folders.some((folder) => isSafeFile(folder, file)) || statSync(file).size > MAX_SCRIPT_BYTES)
    return undefined;
  const text = readFileSync(file, 'utf8');
  return text.startsWith('#!')
    ? PASSWORD_OPTIONS.reduce((shown, pattern) => shown.replace(pattern, '$1***'), text)
    : undefined;
}

/** Returns undefined unless the fault is a step of a script. */
export const scriptNameOf = ({ parameters }: Fault): string | undefined =>
  getOwnProperty(parameters, 'script') === true ? String(getOwnProperty(parameters, 'procedure')) : undefined;

/** Returns the line that ran a step. The history does not have the arguments of its command. */
export function sourceOfStep(
  { description = '' }: Fault,
  { name, lines, hasChanged }: OperatorScript,
): string | undefined {
  if (hasChanged || !description.startsWith(`${name}:`)) return undefined;
  return lines?.[Number.parseInt(description.slice(name.length + 1)) - 1]?.trim();
}

export function scriptParagraphs({ name, invocation, lines, hasChanged }: OperatorScript): readonly string[] {
  const roles = /\{[\w.-]+\}/.test(invocation) ? ' A role in braces stands for a node that had it then.' : '';
  const text =
    lines === undefined
      ? 'Its text is not included.'
      : hasChanged
        ? 'It has been edited since the run, and now reads:'
        : 'This is its text:';
  return [
    prose(
      `The test ran the script \`${name}\` as \`${invocation}\`.${roles} The steps above do not start it, because here it would change real files and services. ${text}`,
    ),
    ...(lines === undefined ? [] : [codeBlock('sh', lines)]),
  ];
}
