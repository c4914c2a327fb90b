/**
 * Detects text that looks like valid YAML but is not: Unicode spaces, quotes and dashes pasted from a web page or word
 * processor, and merge keys, which YAML 1.2 removed.
 */
import { isPair, isScalar, visit, type Document, type ParsedNode } from 'yaml';
import type { SyntaxDiagnostic } from './fields/diagnostic.ts';

const UNICODE_SPACES = '\u0085\u00a0\u1680\u2000-\u200d\u2028\u2029\u202f\u205f\u2060\u3000\ufeff';
const TYPOGRAPHIC_QUOTES = '\u2018-\u201f\u00ab\u00bb';
const UNICODE_DASHES = '\u2010-\u2015\u2212';
/** Matches a look-alike character before a key or list item, or between a key and its value. */
const LOOK_ALIKE_IN_LINE = new RegExp(
  `^ *(?:- +)*(?:[\\w.-]+: *)?([${UNICODE_SPACES}${TYPOGRAPHIC_QUOTES}${UNICODE_DASHES}]|[\\w.-]+(\uff1a))`,
  'mu',
);
const LOOK_ALIKE_AT_START = new RegExp(
  `^(?:[\\w.-]+:)?([${UNICODE_SPACES}${TYPOGRAPHIC_QUOTES}${UNICODE_DASHES}])|^[\\w.-]+(\uff1a)`,
  'u',
);

/** Finds the first look-alike character in text that failed to parse, as the likely cause. */
export function findLookAlike(text: string): SyntaxDiagnostic | undefined {
  const found = LOOK_ALIKE_IN_LINE.exec(text);
  if (found === null) return undefined;
  return lookAlikeDiagnostic(found.index + found[0].length - 1, (found[2] ?? found[1])!);
}

/** Finds merge keys, and look-alike characters that the parser accepted as part of a plain scalar. */
export function diagnoseLookAlikes(doc: Document, text: string): readonly SyntaxDiagnostic[] {
  const mistakes: SyntaxDiagnostic[] = [];
  visit(doc as Document<ParsedNode>, (at, node) => {
    if (isPair(node) && isScalar(node.key) && node.key.value === '<<' && node.key.type === 'PLAIN') {
      const [start, end] = node.key.range ?? [0, 0];
      mistakes.push({
        start,
        end,
        message: 'merge keys (`<<`) are not supported: plans use YAML 1.2',
        hint: 'repeat the fields here, or use an alias for the whole value',
      });
    }
    if (!isScalar(node) || node.type !== 'PLAIN' || !node.range) return;
    const found = LOOK_ALIKE_AT_START.exec(text.slice(node.range[0], node.range[1]));
    if (found !== null)
      mistakes.push(lookAlikeDiagnostic(node.range[0] + found[0].length - 1, (found[1] ?? found[2])!));
  });
  return mistakes;
}

function lookAlikeDiagnostic(start: number, character: string): SyntaxDiagnostic {
  const code = `U+${character.codePointAt(0)!.toString(16).toUpperCase().padStart(4, '0')}`;
  const [name, asciiReplacement] = new RegExp(`[${UNICODE_SPACES}]`, 'u').test(character)
    ? [character === '\u00a0' ? 'a non-breaking space' : 'an invisible character', 'a plain space']
    : new RegExp(`[${TYPOGRAPHIC_QUOTES}]`, 'u').test(character)
      ? ['a typographic quote', 'a straight quote (" or \')']
      : character === '\uff1a'
        ? ['a wide colon', 'a plain colon']
        : ['a typographic dash', 'a plain hyphen (-)'];
  return {
    start,
    end: start + 1,
    message: `${name} (${code}) is not YAML syntax`,
    hint: `replace it with ${asciiReplacement}; such characters are often pasted from web pages or word processors`,
  };
}
