/**
 * A file of known findings: a YAML list of signatures, each with an optional note. A finding with a listed signature does
 * not fail a command.
 *
 * An entry also matches the findings that have it as an alias, so it may be *wide*: `stall: timeout`
 * matches a stall in any function. Some present signatures look like such an entry, and are written with `exact: true`.
 */
import { existsSync } from 'node:fs';
import { isMap, isSeq, parseDocument, visit, type Document, type Node, type YAMLSeq } from 'yaml';
import { z } from 'zod';
import { traitsOfCheck } from '../../../checkers/catalogue.ts';
import { readTextFile, TextEncodingError } from '../../../platform/node/text-file.ts';
import type { SystemSettings } from '../../secrets/credentials.ts';
import { exactMark, quotedSignature, signatureOf, withoutCause, type Finding } from './finding.ts';
import { kindWithoutFunction } from '../../../checkers/run/crashes/crashing-function.ts';
import { storeCommitted } from '../../store/writer/files.ts';

export type KnownSignatures = ReadonlySet<string>;

const signatureSchema = z
  .string()
  .trim()
  .regex(/^[^:]+: ./s);
const entrySchema = z.union([
  signatureSchema.transform((signature) => [signature]),
  z
    .object({ signature: signatureSchema, exact: z.unknown().optional() })
    .transform(({ signature, exact }) => (exact === true ? [signature, exactMark(signature)] : [signature])),
]);

/** Matches an entry whose signature has no quotes, which YAML would reject or read as a mapping. */
const UNQUOTED_ENTRY = /^(\s*(?:-\s+)?signature:\s+|\s*-\s+)(?!signature:|note:|exact:)([\w-]+): (.*?)\s*$/gm;

export function readKnownSignatures(
  file: string,
): { readonly knownSignatures: KnownSignatures } | { readonly problem: string } {
  let doc: Document;
  try {
    doc = readDocument(file);
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    if (code === 'ENOENT')
      return { problem: `${file} does not exist; a search with --update-known creates it` };
    return { problem: error instanceof TextEncodingError ? message : `${file}: ${message}` };
  }
  const [error] = doc.errors;
  if (error !== undefined) return { problem: `${file}: ${syntaxProblem(error)}` };
  const expected = `expected a YAML list of entries such as { signature: 'set: lost element', note: TEXT }`;
  const entries: unknown = doc.toJS() ?? [];
  if (!Array.isArray(entries)) return { problem: `${file}: ${expected}` };
  const read = entries.map((entry) => entrySchema.safeParse(entry).data);
  const invalidIndex = read.indexOf(undefined);
  if (invalidIndex >= 0)
    return {
      problem: `${file}: entry ${invalidIndex + 1} has no signature of the form CHECK: KIND; ${expected}`,
    };
  return { knownSignatures: new Set(read.flatMap((members) => members ?? [])) };
}

type KnownFinding = Finding & { readonly wideEntries?: readonly string[] | undefined };

/** Appends findings to the file, and keeps its comments. Returns how many were added. */
export function addKnownFindings(
  file: string,
  findings: readonly Finding[],
  system?: SystemSettings,
): number {
  const doc: Document = existsSync(file) ? readDocument(file) : parseDocument('');
  if (findings.length === 0 && existsSync(file)) return 0;
  if (!isSeq(doc.contents)) doc.contents = doc.createNode([]);
  for (const finding of findings) doc.add(doc.createNode(entryOf(finding)));
  if (findings.length > 0) (doc.contents as YAMLSeq).flow = false;
  writeDocument(file, doc, system);
  return findings.length;
}

/** Replaces each wide entry by the findings that it has matched, which keep its other fields and comments. Returns those entries. */
export function narrowKnownFindings(
  file: string,
  known: readonly KnownFinding[],
  system?: SystemSettings,
): readonly string[] {
  const wide = new Set(known.flatMap(({ wideEntries = [] }) => wideEntries));
  if (wide.size === 0) return [];
  const doc = readDocument(file);
  const list = doc.contents as YAMLSeq<Node>;
  const written = new Set<string>();
  list.items = list.items.flatMap((item) => {
    const signature = entrySchema.parse(item.toJS(doc))[0]!;
    if (!wide.has(signature)) return item;
    return known
      .filter((finding) => signatureOf(finding) === signature || finding.wideEntries?.includes(signature))
      .filter((finding) => !written.has(signatureOf(finding)) && written.add(signatureOf(finding)))
      .map((finding) => {
        const { note, ...fields } = entryOf(finding, wide.has(signatureOf(finding)));
        const entry = isMap(item) ? (item.clone() as typeof item) : doc.createNode({ ...fields, note });
        for (const [name, value] of Object.entries(fields)) entry.set(name, value);
        return Object.assign(entry, { commentBefore: item.commentBefore, comment: item.comment });
      });
  });
  writeDocument(file, doc, system);
  return [...wide];
}

function entryOf(
  finding: Finding,
  isExact = looksWide(finding),
): { signature: string; note: string; exact?: true } {
  return { signature: signatureOf(finding), note: finding.summary, ...(isExact && { exact: true }) };
}

const looksWide = ({ checker, kind }: Finding): boolean =>
  checker === 'exit' ||
  (traitsOfCheck(checker).reports === 'stall' && kind === kindWithoutFunction(withoutCause(kind)));

/** In a signature, `***` matches any word, so an entry does not depend on the variables that it hides. */
function writeDocument(file: string, doc: Document, system: SystemSettings | undefined): void {
  storeCommitted(file, system, (hide) => {
    visit(doc, {
      Scalar(key, node) {
        if (key === 'key' || typeof node.value !== 'string') return;
        const [check = ''] = /^[\w-]+: /.exec(node.value) ?? [];
        node.value = check + hide(node.value.slice(check.length));
      },
    });
    return doc.toString({ lineWidth: 0 });
  });
}

function readDocument(file: string): Document {
  // YAML accepts neither the no-break spaces of text from a web page nor tabs as indentation.
  const text = readTextFile(file)
    .replaceAll(/[\u00a0\u202f]/g, ' ')
    .replaceAll(/^\t+/gm, (tabs) => '  '.repeat(tabs.length));
  const doc = parseDocument(text);
  const entries: unknown = doc.errors.length === 0 ? doc.toJS() : undefined;
  if (Array.isArray(entries) && entries.every((entry) => entrySchema.safeParse(entry).success)) return doc;
  // The rest of the line is the signature, including any "#", which stands for a number there.
  return parseDocument(
    text.replaceAll(
      UNQUOTED_ENTRY,
      (_, start: string, checker: string, kind: string) => start + quotedSignature({ checker, kind }),
    ),
  );
}

function syntaxProblem({ code, message }: Document['errors'][number]): string {
  const first = message.split('\n', 1)[0]!.replace(/:$/, '');
  if (code === 'MULTIPLE_DOCS') return 'the file has several YAML documents; remove the "---" between them';
  return code === 'BLOCK_AS_IMPLICIT_KEY' ? `${first}; put text that contains ": " in quotes` : first;
}
