/** A search that works offers only sound proofs, so the verifier gets its forged edges here. */
import { expect, test } from 'vitest';
import { Budget } from '../../budget.ts';
import { AUXILIARY_EDGE, READ_WRITE, SESSION_EDGE, TIME_EDGE, WRITE_READ } from '../graph.ts';
import { recordingOf } from '../testing/recording-of.ts';
import {
  BEGIN_COMMIT_EDGE,
  Constraints,
  RULE_ASSUMED,
  RULE_DIRECT_SUCCESSOR,
  RULE_NO_CONCURRENT_WRITERS,
  RULE_READER_SAW_WRITER,
  type EdgeRule,
  type Isolation,
  type OrderConstraint,
} from './constraints.ts';
import { RegisterHistory } from './history.ts';
import { verifyCycle, verifyPaths } from './proof-check.ts';

const HISTORY = new RegisterHistory(
  recordingOf('0 w:x:1; 1 r:x:1 w:y:1; 0 r:y:1 w:x:2; 2! w:z:1; 2 r:x:2; 3 r:x w:x:3'),
);
const writtenBy = (transaction: number): number => HISTORY.versions.writtenVersions[transaction]![0]!;
const VERSIONS: Readonly<Record<string, number>> = {
  x0: 0,
  y0: 1,
  x1: writtenBy(0),
  y1: writtenBy(1),
  x2: writtenBy(2),
  x3: writtenBy(5),
};
const REJECTION = /failed verification|no justification/;

const lastEdgeFrom = ({ graph }: Constraints, node: number): number => graph.edgeOffsets()[node + 1]! - 1;

/** `b0` is the begin of the first transaction, `c0` its commit, and `x1` the node after the readers of that version. */
function nodeOf(constraints: Constraints, name: string): number {
  if (name in VERSIONS) return constraints.nodeAfterReaders(VERSIONS[name]!);
  const transaction = Number(name[1]);
  return name[0] === 'b'
    ? constraints.transactionBeginNode(transaction)
    : constraints.transactionCommitNode(transaction);
}

function isLastEdgeAccepted(constraints: Constraints, from: number): boolean {
  try {
    verifyPaths(constraints, [[lastEdgeFrom(constraints, from)]], new Budget());
    return true;
  } catch (error) {
    expect(String(error)).toMatch(REJECTION);
    return false;
  }
}

// An edge is its source, its target, and the version that it is about.
test.each<[name: string, kind: number, order: OrderConstraint, sound: string[], forged: string[]]>([
  ['within a transaction', BEGIN_COMMIT_EDGE, 'none', ['b0 c0'], ['c0 b0', 'b0 c1']],
  ['of real time', TIME_EDGE, 'time', ['c0 b1'], ['c1 b0', 'c2 b1', 'b0 b1', 'c0 c1', 'c3 b4']],
  ['of real time at a level without it', TIME_EDGE, 'session', [], ['c0 b1']],
  ['of a session', SESSION_EDGE, 'session', ['c0 b2'], ['c2 b0', 'c0 b0', 'c0 b1', 'c3 b4', 'b0 b2']],
  ['of a session at a level without it', SESSION_EDGE, 'none', [], ['c0 b2']],
  [
    'to a reader',
    WRITE_READ,
    'none',
    ['c0 b1 x1'],
    ['b0 b1 x1', 'c2 b1 x1', 'c0 b4 x1', 'c0 b2 x1', 'c0 b0 x1', 'c1 c0 y1'],
  ],
  [
    'from a reader',
    READ_WRITE,
    'none',
    ['b1 x1 x1', 'b5 x0 x0'],
    ['c1 x1 x1', 'b1 x2 x1', 'b4 x1 x1', 'b5 y0 y0'],
  ],
  [
    'to a later writer',
    AUXILIARY_EDGE,
    'none',
    ['x0 c0 x1', 'x1 c2 x2'],
    ['x0 b0 x1', 'x0 c1 y1', 'x0 c2 x1', 'x2 c0 x1'],
  ],
  ['of an unknown kind', 128, 'none', [], ['c0 b1']],
])('an edge %s is accepted only if the history shows it', (_, kind, order, sound, forged) => {
  const accepted = [...sound, ...forged].filter((edge) => {
    const constraints = new Constraints(HISTORY, 'snapshot', order);
    const [from = '', to = '', version = ''] = edge.split(' ');
    constraints.graph.add(nodeOf(constraints, from), nodeOf(constraints, to), kind, VERSIONS[version]);
    return isLastEdgeAccepted(constraints, nodeOf(constraints, from));
  });
  expect(accepted).toEqual(sound);
});

test.each<[earlier: string, later: string, isolation: Isolation, rule: EdgeRule, isAccepted: boolean]>([
  ['x1', 'x2', 'causal', RULE_READER_SAW_WRITER, true],
  ['x1', 'x2', 'atomic', RULE_READER_SAW_WRITER, false],
  ['x2', 'x1', 'causal', RULE_READER_SAW_WRITER, false],
  ['x1', 'x2', 'snapshot', RULE_NO_CONCURRENT_WRITERS, true],
  ['x2', 'x1', 'snapshot', RULE_NO_CONCURRENT_WRITERS, false],
  ['x1', 'x2', 'causal', RULE_NO_CONCURRENT_WRITERS, false],
  ['x3', 'x1', 'snapshot', RULE_DIRECT_SUCCESSOR, true],
  ['x3', 'x1', 'atomic', RULE_DIRECT_SUCCESSOR, false],
  ['x2', 'x1', 'serial', RULE_ASSUMED, true],
  ['y1', 'x1', 'serial', RULE_ASSUMED, false],
])('whether %s precedes %s at the level %s by rule %i: %s', (earlier, later, isolation, rule, isAccepted) => {
  const constraints = new Constraints(HISTORY, isolation, 'none');
  constraints.orderVersions(VERSIONS[earlier]!, VERSIONS[later]!, rule);
  expect(isLastEdgeAccepted(constraints, constraints.writerCommitNode(VERSIONS[earlier]!))).toBe(isAccepted);
});

test('sound edges prove nothing unless they are connected and closed', () => {
  const constraints = new Constraints(HISTORY, 'snapshot', 'none');
  const edgesFrom = (...nodes: string[]): number[] =>
    nodes.map((node) => lastEdgeFrom(constraints, nodeOf(constraints, node)));
  expect(() => verifyPaths(constraints, [edgesFrom('b0', 'c0')], new Budget())).not.toThrow();
  expect(() => verifyPaths(constraints, [edgesFrom('b0', 'c1')], new Budget())).toThrow(REJECTION);
  expect(() => verifyCycle(constraints, edgesFrom('b0', 'c0'), new Budget())).toThrow(REJECTION);
});
