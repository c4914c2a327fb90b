/**
 * A file of known findings: a YAML list of signatures, each with an optional note. A violation with a listed signature
 * does not fail an exploration.
 */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { isSeq, parse, parseDocument, type Document, type YAMLSeq } from 'yaml';
import { z } from 'zod';
import { hasVerdict, type FailureGroup } from './failures.ts';
import type { JudgedSeed, Problem } from './outcome.ts';
import { kindOf, signatureOf } from './signature.ts';

const fileSchema = z
  .array(z.union([z.string(), z.object({ signature: z.string() }).transform(({ signature }) => signature)]))
  .nullable();

export type Known = ReadonlySet<string>;

export function readKnown(file: string): { readonly known: Known } | { readonly problem: string } {
  try {
    const read = fileSchema.safeParse(parse(readFileSync(file, 'utf8')));
    if (read.success) return { known: new Set(read.data) };
    return { problem: `${file}: expected a YAML list of entries such as { signature: TEXT, note: TEXT }` };
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    if (code === 'ENOENT') return { problem: `${file} does not exist; --update-known creates it` };
    return { problem: `${file}: ${message.split('\n', 1)[0]}` };
  }
}

/** Appends the signatures of violations to the file, and keeps its comments. Returns how many were added. */
export function addKnown(file: string, groups: readonly FailureGroup[]): number {
  const entries = groups
    .filter(({ checker }) => hasVerdict(checker))
    .map((group) => ({ signature: signatureOf(group), note: group.summary }));
  const doc: Document = parseDocument(existsSync(file) ? readFileSync(file, 'utf8') : '');
  if (!isSeq(doc.contents)) doc.contents = doc.createNode([]);
  for (const entry of entries) doc.add(entry);
  if (entries.length > 0) (doc.contents as YAMLSeq).flow = false;
  writeFileSync(file, doc.toString({ lineWidth: 0 }));
  return entries.length;
}

/** Returns the outcome without its known violations, or undefined if it has no other violation. */
export function withoutKnown(outcome: JudgedSeed, known: Known): JudgedSeed | undefined {
  const isKnown = ({ checker, kind, summary }: Problem): boolean =>
    known.has(signatureOf({ checker, kind: kind ?? kindOf(summary) }));
  const problems = outcome.problems.filter((problem) => !isKnown(problem));
  if (problems.length === outcome.problems.length) return outcome;
  return problems.some(({ verdict }) => verdict === 'invalid') ? { ...outcome, problems } : undefined;
}
