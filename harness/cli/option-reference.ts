/** Generates the section "Options" of docs/reference/commands.md from the commands' own definitions. */
import type { Command, Option } from 'commander';

export const OPTIONS_HEADING = '## Options';

/** An option that at least this many commands define alike is listed once. */
const MIN_SHARING_COMMANDS = 3;

export function optionReference(commands: readonly Command[]): string {
  const usersByRow = new Map<string, string[]>();
  for (const command of commands)
    for (const row of formatOptionRows(command))
      usersByRow.set(row, [...(usersByRow.get(row) ?? []), command.name()]);
  const shared = [...usersByRow].filter(([, names]) => names.length >= MIN_SHARING_COMMANDS);
  const sections = commands.flatMap((command) => {
    const ownRows = formatOptionRows(command).filter((row) => !shared.some(([other]) => other === row));
    return ownRows.length === 0
      ? []
      : [`### Options of \`${command.name()}\``, ownRows.map((row) => `- ${row}`).join('\n')];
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
  const text = description.replaceAll(/[*<$]/g, '\\$&');
  return `**\`${flags}\`**: ${text.charAt(0).toUpperCase()}${text.slice(1)}.`;
}
