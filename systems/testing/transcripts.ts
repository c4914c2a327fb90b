/**
 * Tests protocols with readable transcripts. Each file in a folder is replayed and must match its recorded output
 * exactly. After an intended change, run the tests with UPDATE_TRANSCRIPTS=1 and review the diff.
 *
 * A transcript consists of blocks: command lines, `----`, and the expected output. `#` begins a comment.
 */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { expect, test } from 'vitest';

/** Runs the commands of one transcript on one cluster. */
export interface Player {
  /** Runs a command and returns its output lines. Throws if the command is unknown. */
  run(command: string): readonly string[];
}

/** Defines one test for each transcript in `folder`. Each test gets a new player. */
export function testTranscripts(folder: URL, player: () => Player): void {
  test.each(readdirSync(folder))('%s', (name) => {
    const file = new URL(name, folder);
    const text = readFileSync(file, 'utf8');
    const now = playTranscript(text, player());
    if (process.env['UPDATE_TRANSCRIPTS'] === '1') writeFileSync(file, now);
    else expect(now).toBe(text);
  });
}

/** Replays a transcript and returns its text with the actual outputs. */
function playTranscript(text: string, player: Player): string {
  return text
    .trimEnd()
    .split(/\n\n+/)
    .map((block) => {
      const commands = block.split('\n----')[0]!;
      const lines = commands.split('\n').filter((line) => line !== '' && !line.startsWith('#'));
      if (lines.length === 0) return commands;
      return [commands, '----', ...lines.flatMap((line) => player.run(line))].join('\n');
    })
    .join('\n\n')
    .concat('\n');
}
