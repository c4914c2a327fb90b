import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { quotedSignature } from './finding.ts';
import { addKnownFindings, narrowKnownFindings, readKnownSignatures } from './known.ts';

function writeKnownFindingsFile(content: string | Buffer): string {
  const folder = mkdtempSync(join(tmpdir(), 'faultline-known-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, 'known.yaml'), content);
  return join(folder, 'known.yaml');
}

const CRASH_FINDING = { checker: 'nodes', kind: "crash: KeyError: 'k#' in f (a.py:#) # 2", summary: 'x' };
const SIGNATURE = `nodes: ${CRASH_FINDING.kind}`;

test.each([
  ['as explore prints it', `- signature: ${quotedSignature(CRASH_FINDING)}\n  note: tracked`],
  ['without quotes', `- signature: ${SIGNATURE}\n  note: tracked`],
  ['as a bare item', `- ${SIGNATURE}\n`],
  ['with CR line ends', `# reviewed\r- signature: ${quotedSignature(CRASH_FINDING)}\r  note: tracked\r`],
  ['in UTF-16', Buffer.from(`\ufeff- signature: ${quotedSignature(CRASH_FINDING)}\r\n`, 'utf16le')],
])('the known-findings file accepts a failure signature that is written %s', (_, content) => {
  expect(readKnownSignatures(writeKnownFindingsFile(content))).toEqual({
    knownSignatures: new Set([SIGNATURE]),
  });
});

test.each([
  ['known:\n  - "set: a"', /expected a YAML list/],
  ['- "set: a"\n- note: only', /entry 2 has no signature/],
  ['- signature: "set: a"\n  note: see: here', /put text that contains ": " in quotes/],
])('the known-findings file %j is rejected with the cause', (content, message) => {
  expect(readKnownSignatures(writeKnownFindingsFile(content))).toEqual({
    problem: expect.stringMatching(message),
  });
});

test.each(['# reviewed\n- "set: a"', '# reviewed\n["set: a"]\n', '# reviewed\n- signature: set: a\n'])(
  'a new finding is added to the known-findings file %j, which keeps its comment',
  (text) => {
    const file = writeKnownFindingsFile(text);
    addKnownFindings(file, [CRASH_FINDING]);
    expect(readKnownSignatures(file)).toEqual({ knownSignatures: new Set(['set: a', SIGNATURE]) });
    expect(readFileSync(file, 'utf8')).toContain('# reviewed');
  },
);

test('a wide entry is replaced by what it has matched, and keeps its note and comment', () => {
  const file = writeKnownFindingsFile(
    "- 'set: lost'\n# ticket 7\n- signature: 'stall: timeout'\n  note: slow disk\n",
  );
  const stall = { checker: 'stall', kind: 'timeout', summary: 'still running' };
  narrowKnownFindings(file, [
    { ...stall, kind: 'timeout (in flush)', wideEntries: ['stall: timeout'] },
    stall,
  ]);
  expect(readFileSync(file, 'utf8')).toBe(`- 'set: lost'
# ticket 7
- signature: 'stall: timeout (in flush)'
  note: slow disk
# ticket 7
- signature: 'stall: timeout'
  note: slow disk
  exact: true
`);
});

test.each([
  ['- note: only', /entry 1 has no signature/],
  ['- "set: a"\n---\n- "set: b"', /several YAML documents/],
])('no part of the known-findings file %j is accepted', (content, message) => {
  expect(readKnownSignatures(writeKnownFindingsFile(content))).toEqual({
    problem: expect.stringMatching(message),
  });
});

test('without new findings, a missing file is created and an existing one stays as it is', () => {
  const file = writeKnownFindingsFile('-   set: a');
  const missing = `${file}.new`;
  expect(readKnownSignatures(missing)).toEqual({
    problem: expect.stringContaining('--update-known creates it'),
  });
  addKnownFindings(file, []);
  addKnownFindings(missing, []);
  expect(readFileSync(file, 'utf8')).toBe('-   set: a');
  expect(readKnownSignatures(missing)).toEqual({ knownSignatures: new Set() });
});

test.each([
  ['exit', 'code 1', true],
  ['stall', 'timeout', true],
  ['stall', 'timeout (in flush)', false],
  ['set', 'lost', false],
])(
  'whether the new entry `%s: %s` must be marked, so that it hides no other finding: %s',
  (checker, kind, isExact) => {
    const file = writeKnownFindingsFile('');
    addKnownFindings(file, [{ checker, kind, summary: '' }]);
    expect(readFileSync(file, 'utf8').includes('exact: true')).toBe(isExact);
  },
);
