/** Shows how the user's lines of two racing requests took turns. */
import { basename } from 'node:path';
import type { RaceProof } from '../../../../checkers/races/proof.ts';
import { alignColumns } from '../../../judge/explain/races.ts';
import { followTargets } from './follow.ts';
import type { RecordedSimulation } from './replay.ts';
import type { SourceFrame } from './stepper.ts';
import { citedOperations } from './targets.ts';

const MAX_TURNS = 10;
const MAX_FILES_PER_TURN = 2;

/** Returns no lines unless both requests could be followed, and their code has alternated. */
export async function interleavingLines(
  run: RecordedSimulation,
  { rows }: RaceProof,
): Promise<readonly string[]> {
  const indexes = rows.flatMap(({ label, index }) => (label === '' ? [] : (index ?? [])));
  const visits = (await followTargets(run, citedOperations(run.history, { indexes, values: [] }))) ?? [];
  const steps = visits
    .flatMap((some, racer) => (some.at(-1)?.work?.steps ?? []).map((step) => ({ ...step, racer })))
    .sort((a, b) => a.number - b.number);

  const turns: { readonly racer: number; readonly frames: SourceFrame[] }[] = [];
  for (const { racer, stack } of steps) {
    if (turns.at(-1)?.racer !== racer) turns.push({ racer, frames: [] });
    turns.at(-1)!.frames.push(stack[0]!);
  }
  if (turns.length < 3) return [];

  // The writes of a request come last.
  const omitted = Math.max(0, turns.length - MAX_TURNS);
  const cells = turns
    .slice(omitted)
    .map(({ racer, frames }) => [0, 1].map((column) => (column === racer ? `    ${linesOf(frames)}` : '')));
  return alignColumns([
    ['    A ran', '    B ran'],
    ...(omitted > 0 ? [[`    (${omitted} earlier)`]] : []),
    ...cells,
  ]);
}

/** Such as `bookings.ts:9-12,15`. */
function linesOf(frames: readonly SourceFrame[]): string {
  const files = [...new Set(frames.map(({ file }) => file))];
  const texts = files.slice(-MAX_FILES_PER_TURN).map((file) => {
    const lines = [...new Set(frames.filter((frame) => frame.file === file).map(({ line }) => line))].sort(
      (a, b) => a - b,
    );
    const ranges = lines.map((line, at) =>
      lines[at - 1] !== line - 1 ? `,${line}` : lines[at + 1] === line + 1 ? '' : `-${line}`,
    );
    return `${basename(file)}:${ranges.join('').slice(1)}`;
  });
  return (files.length > texts.length ? ['…', ...texts] : texts).join(' ');
}
