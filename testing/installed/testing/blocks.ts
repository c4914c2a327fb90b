/** Reads the code blocks of the documentation, so that tests can run them. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { repositoryRoot } from './install.ts';

export function readCodeBlocks(page: string): { readonly fence: string; readonly code: string }[] {
  const text = readFileSync(join(repositoryRoot, page), 'utf8');
  return [...text.matchAll(/^```([^\n]*)\n(.*?)^```$/gms)].map(([, fence, code]) => ({
    fence: fence!,
    code: code!,
  }));
}

/** Returns the one block of a page that contains `text`. */
export function findCodeBlock(page: string, text: string): string {
  const found = readCodeBlocks(page).filter(({ code }) => code.includes(text));
  expect(found, `examples with ${text} in ${page}`).toHaveLength(1);
  return found[0]!.code;
}
