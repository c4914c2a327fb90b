/**
 * Computes shell completions, in the line format that the scripts in `templates/completion` read. Suggestions come from
 * the command definitions, plan files, run folders and the catalogue.
 */
import type { Argument, Command, Option } from 'commander';
import { isRunHistory } from '../../../../history/long.ts';
import { readdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { HOST_NAMES } from '../../../hosts/registry.ts';
import { isSeedFolder } from '../../../store/seed-folders.ts';
import { planNames } from '../../../plan/catalogue/plan-names.ts';

/** Search limits that keep completion fast in large directories. */
const MAX_DEPTH = 4;
const MAX_FILES = 500;
const MAX_RUNS = 50;

/** Only names made of these characters are suggested, because a shell might interpret others. */
const SAFE_NAME = /^[\p{L}\p{N}._@%+,=:-]+$/u;

/** The last output line tells the script whether to fall back to the shell's own file name completion. */
const FILE_FALLBACK_DIRECTIVE = [':0'];
const NO_FILE_FALLBACK_DIRECTIVE = [':4'];

/** One output line: a completion and its description, or only the final directive. */
type CompletionLine = readonly string[];

interface Suggestion {
  readonly value: string;
  readonly description: string;
}
type SuggestionSource = () => readonly Suggestion[] | Promise<readonly Suggestion[]>;

/** Returns the completions for the last of `words`. For `--option=…`, completes the value. */
export async function completeWords(
  commands: (name: string | undefined) => Promise<readonly Command[]>,
  words: readonly string[],
): Promise<readonly CompletionLine[]> {
  const [name = '', ...after] = stripRedirections(words);
  if (after.length === 0) return matchingLines((await commands(undefined)).map(toSuggestion), name);
  const [command] = await commands(name);
  if (command === undefined) return [NO_FILE_FALLBACK_DIRECTIVE];
  const options = command.createHelp().visibleOptions(command);
  const optionOf = (word: string | undefined): Option | undefined =>
    options.find(({ long, short }) => word !== undefined && (word === long || word === short));
  const takesValue = (option: Option | undefined): option is Option =>
    option !== undefined && (option.required || option.optional);

  // PowerShell drops empty arguments, so its script passes a space instead.
  const typed = after.at(-1)!.trim();
  const [, flag, value] = /^(--[a-z-]+)=(.*)$/s.exec(typed) ?? [];
  const option = optionOf(flag ?? after.at(-2));
  if (takesValue(option)) {
    if (/<(dir|file)>/.test(option.flags)) return [FILE_FALLBACK_DIRECTIVE];
    return matchingLines(await suggestionsForOption(option)(), value ?? typed);
  }
  if (typed.startsWith('-')) {
    return matchingLines(
      options.flatMap(({ long, description }) => (long ? [{ value: long, description }] : [])),
      typed,
    );
  }
  const positionals = after
    .slice(0, -1)
    .filter((word, i) => !word.startsWith('-') && !takesValue(optionOf(after[i - 1])));
  const argument = command.registeredArguments[positionals.length] ?? command.registeredArguments.at(-1);
  if (argument === undefined || (positionals.length > 0 && !argument.variadic))
    return [NO_FILE_FALLBACK_DIRECTIVE];
  return matchingLines(await suggestionsForArgument(command.name(), argument, typed)(), typed);
}

/** Removes shell redirections such as `> notes.md`, which are not arguments. */
function stripRedirections(words: readonly string[]): readonly string[] {
  const isOperator = (word: string | undefined): boolean => /^\d*[<>]+[&|]?$/.test(word ?? '');
  return words.filter((word, i) => !/^\d*[<>]/.test(word) && !isOperator(words[i - 1]));
}

function matchingLines(suggestions: readonly Suggestion[], typed: string): readonly CompletionLine[] {
  const fitting = suggestions.filter(({ value }) => value.startsWith(typed));
  return [
    ...fitting.map(({ value, description }) => [value, description.split('\n')[0]!]),
    NO_FILE_FALLBACK_DIRECTIVE,
  ];
}

function toSuggestion(command: Command): Suggestion {
  return { value: command.name(), description: command.description() };
}

const suggestWords =
  (values: readonly string[]): SuggestionSource =>
  () =>
    values.map((value) => ({ value, description: '' }));

function suggestionsForArgument(
  command: string,
  { argChoices, variadic }: Argument,
  typed: string,
): SuggestionSource {
  if (argChoices) return suggestWords(argChoices);
  switch (command) {
    case 'complete':
      return suggestWords(['bash', 'zsh', 'fish', 'powershell']);
    case 'run':
    case 'validate':
    case 'explore':
    case 'repeat':
      return () => suggestPlanFiles(typed);
    case 'replay':
    case 'why':
    case 'report':
    case 'inspect':
      return suggestRunFolders;
    case 'trace':
    case 'debug':
    case 'shrink':
      return () => [...suggestRunFolders(), ...suggestPlanFiles(typed)];
    case 'check':
      return () => (variadic ? [...suggestRunFolders(), ...suggestHistoryFiles(typed)] : suggestRunFolders());
    default:
      return suggestWords([]);
  }
}

function suggestionsForOption({ long, argChoices = [] }: Option): SuggestionSource {
  if (argChoices.length > 0) return suggestWords(argChoices);
  switch (long) {
    case '--model':
    case '--workload':
    case '--checker':
    case '--level':
      return () => optionChoices(long);
    case '--host':
      return suggestWords(HOST_NAMES);
    case '--set':
      return settingSuggestions;
    case '--reporter':
      return suggestWords(['junit=results/junit.xml', 'github']);
    case '--key':
      return suggestWords(['none', 'value']);
    case '--system':
      return suggestWords(['./system']);
    default:
      return suggestWords([]);
  }
}

async function optionChoices(option: string): Promise<readonly Suggestion[]> {
  const { interpretationNames } = await import('../../options/interpretation-names.ts');
  const { models, workloads, checkers, levels } = interpretationNames;
  const choicesByOption: { readonly [option: string]: readonly string[] } = {
    '--model': models,
    '--workload': workloads,
    '--checker': checkers,
    '--level': levels,
  };
  return choicesByOption[option]!.map((value) => ({ value, description: '' }));
}

async function settingSuggestions(): Promise<readonly Suggestion[]> {
  const [{ loadCatalogue }, { faults }] = await Promise.all([
    import('../../../plan/index.ts'),
    import('../../../../nemesis/index.ts'),
  ]);
  const { systems, workloads } = await loadCatalogue();
  return [
    ...Object.keys(systems).map((name) => ({ value: `system.name=${name}`, description: 'the system' })),
    ...Object.entries(systems).flatMap(([name, { bugs }]) =>
      Object.entries(bugs).map(([bug, description]) => ({
        value: `system.bugs=[${bug}]`,
        description: `${name}: ${description}`,
      })),
    ),
    ...Object.keys(workloads).map((name) => ({
      value: `workload.name=${name}`,
      description: 'the workload',
    })),
    ...faults.map(({ name, about }) => ({ value: `nemesis.0.fault=${name}`, description: about })),
    ...[
      'workload.rate=',
      'workload.clients=',
      'workload.keys=',
      'require.okOps=',
      'expect=invalid',
      'onViolation=continue',
    ].map((value) => ({ value, description: '' })),
  ];
}

/** Suggests YAML files under the directory being typed, or built-in plan names if no file matches. */
function suggestPlanFiles(typed: string): readonly Suggestion[] {
  const files = filesBelow(getFolderPrefix(typed), /\.ya?ml$/i);
  if (files.some(({ value }) => value.startsWith(typed))) return files;
  return planNames().map(({ name, about }) => ({ value: name, description: about }));
}

function suggestHistoryFiles(typed: string): readonly Suggestion[] {
  return filesBelow(getFolderPrefix(typed), /\.(jsonl|edn|log|txt)(\.gz)?$/i);
}

function getFolderPrefix(typed: string): string {
  return typed.endsWith('/') ? typed : typed.includes('/') ? `${dirname(typed)}/` : '';
}

/**
 * Lists matching files recursively, skipping `node_modules`, `results` and hidden directories. `prefix` is empty or
 * ends with `/`.
 */
function filesBelow(prefix: string, names: RegExp, depth = 0): readonly Suggestion[] {
  const suggestions: Suggestion[] = [];
  for (const entry of readFolderEntries(prefix === '' ? '.' : prefix)) {
    if (suggestions.length >= MAX_FILES) break;
    const path = `${prefix}${entry.name}`;
    if (entry.isFile() && names.test(entry.name)) suggestions.push({ value: path, description: '' });
    const isOurs = entry.isDirectory() && !/^(\.|node_modules$|results$)/.test(entry.name);
    if (isOurs && depth < MAX_DEPTH) suggestions.push(...filesBelow(`${path}/`, names, depth + 1));
  }
  return suggestions.slice(0, MAX_FILES);
}

/** Suggests the run folders in `results`, newest first. */
function suggestRunFolders(): readonly Suggestion[] {
  const isRun = (path: string): boolean =>
    isSeedFolder(path) || readFolderEntries(path).some(({ name }) => isRunHistory(name));
  const runs = readFolderEntries('results')
    .filter((plan) => plan.isDirectory())
    .flatMap(({ name }) =>
      readFolderEntries(join('results', name)).map((run) => ({ plan: name, run: run.name })),
    )
    .sort((a, b) => (a.run < b.run ? 1 : a.run > b.run ? -1 : 0))
    .slice(0, MAX_RUNS)
    .map(({ plan, run }) => `results/${plan}/${run}`)
    .filter(isRun);
  const latest = isRun('results/latest') ? [{ value: 'results/latest', description: 'the newest run' }] : [];
  return [...latest, ...runs.map((value) => ({ value, description: '' }))];
}

function readFolderEntries(folder: string) {
  try {
    return readdirSync(folder, { withFileTypes: true })
      .filter(({ name }) => SAFE_NAME.test(name))
      .sort((a, b) => (a.name < b.name ? -1 : 1));
  } catch {
    return []; // an unreadable directory has no completions
  }
}
