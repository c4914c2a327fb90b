/** Generates the table of commands and the section "Options" of the manual from the commands' own definitions. */
import type { Command, Option } from 'commander';
import { COMMAND_GROUPS } from '../../../platform/text/command-groups.ts';

export const OPTIONS_HEADING = '## Options';

/** An option that at least this many commands define alike is listed once. */
const MIN_SHARING_COMMANDS = 3;
/** A link to another command's options must save this much text to be worth following. */
const MIN_SAVED_CHARACTERS = 50;

/** The page that describes each command, relative to `docs/`. */
const PAGES: Readonly<Record<string, string>> = {
  init: 'guides/your-system.md',
  run: 'reference/commands.md#run',
  explore: 'reference/exploring.md',
  exec: 'guides/races.md',
  'go-test': 'guides/labs.md',
  check: 'reference/history.md',
  replay: 'guides/debugging.md#check-the-fix',
  shrink: 'guides/debugging.md#shrink-the-run',
  why: 'guides/debugging.md',
  trace: 'guides/debugging.md#read-the-timeline',
  debug: 'guides/debugging.md#open-the-debugger',
  inspect: 'reference/commands.md#inspect',
  report: 'reference/commands.md#report',
  serve: 'reference/commands.md#serve',
  worker: 'reference/exploring.md#workers',
  merge: 'guides/ci.md#shards',
  maelstrom: 'guides/labs.md#maelstrom-nodes',
  isolation: 'guides/sql.md#isolation-levels',
  script: 'guides/sql.md#scripts',
};

/** Replaces the table of commands. */
export function withCommandTable(page: string): string {
  const rows = COMMAND_GROUPS.flatMap(({ task, commands }) =>
    Object.entries(commands).map(([name, use], index) => {
      const command = PAGES[name] === undefined ? `\`${name}\`` : `[\`${name}\`](../${PAGES[name]})`;
      return `| ${index === 0 ? task : ''} | ${command} | ${use} |\n`;
    }),
  );
  const table = /^\| task +\| command .*\n(?:\|.*\n)+/m;
  if (!table.test(page)) throw new Error('the page has no table of commands');
  return page.replace(table, () => `| task | command | use it to |\n| --- | --- | --- |\n${rows.join('')}`);
}

export function optionReference(commands: readonly Command[]): string {
  const usersByRow = new Map<string, string[]>();
  for (const command of commands)
    for (const row of formatOptionRows(command)) usersByRow.getOrInsert(row, []).push(command.name());
  const shared = [...usersByRow].filter(([, names]) => names.length >= MIN_SHARING_COMMANDS);
  const sections = commands.flatMap((command) => {
    const ownRows = formatOptionRows(command).filter((row) => !shared.some(([other]) => other === row));
    if (ownRows.length === 0) return [];
    const firstUserOf = (row: string): string => usersByRow.get(row)![0]!;
    const items = [...new Set([command.name(), ...ownRows.map(firstUserOf)])].flatMap((user) => {
      const rows = ownRows.filter((row) => firstUserOf(row) === user);
      if (user === command.name()) return rows;
      const reference = `${rows.map((row) => row.split(': ')[0]).join(', ')}: As for [\`${user}\`](#options-of-${user}).`;
      return reference.length + MIN_SAVED_CHARACTERS < rows.join('').length ? [reference] : rows;
    });
    return [`### Options of \`${command.name()}\``, items.map((item) => `- ${item}`).join('\n')];
  });
  return [
    OPTIONS_HEADING,
    'This section is generated from the definitions of the commands. `--help` adds the defaults and the allowed values.',
    '### Shared options',
    shared.map(([row, names]) => `- ${row} For ${names.map((name) => `\`${name}\``).join(', ')}.`).join('\n'),
    ...sections,
  ].join('\n\n');
}

function formatOptionRows(command: Command): readonly string[] {
  return command.options.filter(({ hidden }) => !hidden).map(formatOptionRow);
}

function formatOptionRow({ flags, description }: Option): string {
  // Most commands differ only in what they call their result.
  const isUsualJson = flags === '--json' && /^print (the [\w ]+ as )?JSON(;.* stderr)?$/.test(description);
  const text = (isUsualJson ? 'print the result as JSON' : description).replaceAll(/[*<$]/g, '\\$&');
  return `**\`${flags}\`**: ${text.charAt(0).toUpperCase()}${text.slice(1)}.`;
}
