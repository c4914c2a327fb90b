/** The inspector's help screen: keys, filter syntax and symbols. */
import { line, span, wrapText, type Line } from '../spans.ts';

const KEY_BINDINGS: readonly (readonly [string, string])[] = [
  ['↑ ↓  j k', 'move one row; PgUp and PgDn move a page; Home, End'],
  ['Enter', 'open the selected run, op or fault'],
  ['Tab  1 – 5', 'summary, ops, faults, counterexample, cluster'],
  ['/', 'filter the ops; x clears the filter'],
  ['g', 'go to a time (12.5s) or an op (#2630)'],
  ['v', 'go to the failing op; press again for the next one'],
  ['c', 'show the counterexample: ← → step, o next order, n next key, l node logs'],
  ['J', 'check a history that has no verdict, as faultline check does'],
  ['d', 'in the run list: mark a run, then press on another to compare them'],
  ['y', 'show and copy the command that reproduces the run'],
  ['Esc  q', 'go back; quit'],
];

const CLUSTER_HELP: readonly (readonly [string, string])[] = [
  ['↑ ↓  ← →', 'step by one event; move along the bands'],
  ['n  N', 'jump to the next or previous fault, change of role or mark of a scene'],
  ['v', 'go to the violation or lesson; press again for the operations of its proof'],
  ['f', 'list events with repeats folded, as an outline, or all'],
  ['/  x', 'filter by words, such as n2 vote|append -clients; clear the filter'],
  ['Enter', 'unfold repeats, or show the whole event and every field of the states'],
  ['+ -  b', 'zoom the bands; hide them'],
  ['o  l', 'show the ops or the node logs at this time'],
  ['─▶ ╌▷ ╌✗', 'a message arrives; is sent and arrives much later; is lost'],
  ['● ○ ◇ ▪ ■', 'a change of state; an operation; a mark; a log line; a fault'],
  ['2 (2) ·', 'in a log: an entry of term 2; not yet committed; in a snapshot'],
];

const FILTER_EXAMPLES: readonly (readonly [string, string])[] = [
  ['process=3', 'ops of this process; names work too: process=nemesis*'],
  ['key=x f=read', 'both terms must match'],
  ['type=fail,info', 'any of these types: invoke, ok, fail, info'],
  ['node=n1 error=timeout', 'the node that answered; text in the error'],
  ['text="a b"', "text anywhere in the op's JSON; a bare word does the same"],
  ['time=12s..13s', 'also 12s.. and ..13s; time=12.5s is that tenth of a second'],
  ['fault=partition', 'ops during a partition; also fault=#2, fault=any, fault=none'],
  ['f!=read', 'negation; * in a value is a wildcard'],
];

export function helpLines(width: number): readonly Line[] {
  return [
    line('Keys', 'title'),
    ...twoColumnLines(KEY_BINDINGS, width),
    [],
    line('Filters', 'title'),
    ...twoColumnLines(FILTER_EXAMPLES, width),
    [],
    line('Cluster view', 'title'),
    ...twoColumnLines(CLUSTER_HELP, width),
    [],
    line('Signs', 'title'),
    ...twoColumnLines(
      [
        ['✗ •', 'the failing op; an op of the counterexample'],
        ['P C …', 'left of an op: the initials of the active faults'],
        ['1 ▸ ×', 'in the counterexample: first in the order; can come next; cannot come next'],
      ],
      width,
    ),
  ];
}

function twoColumnLines(rows: readonly (readonly [string, string])[], width: number): readonly Line[] {
  const left = 24;
  return rows.flatMap(([key, does]) =>
    wrapText(does, Math.max(10, width - left)).map((part, row): Line => [
      span(`  ${row === 0 ? key : ''}`.padEnd(left), 'bold'),
      ...part,
    ]),
  );
}
