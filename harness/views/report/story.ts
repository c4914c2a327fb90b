/** The story of a scene, as the folder of its run has it. */
import { readFileSync } from 'node:fs';
import { leadingComment } from '../../plan/story.ts';
import { isSafeFile } from '../../store/run-files.ts';
import type { RunFolder } from '../../store/run-folder.ts';
import type { RunVerdict } from '../../store/verdict.ts';

const MAX_LENGTH = 1000;

/** Returns undefined if the run's plan is no scene. */
export function storyOf(folder: RunFolder, { met }: Pick<RunVerdict, 'met'>): string | undefined {
  const comment = isSafeFile(folder.path, folder.plan)
    ? leadingComment(readFileSync(folder.plan, 'utf8'))
    : '';
  if (comment === '') return undefined;

  const story = comment.length > MAX_LENGTH ? `${comment.slice(0, MAX_LENGTH)}…` : comment;
  return met ? story : `This run departs from its scene: ${story}`;
}
