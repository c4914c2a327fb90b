/** The dashboard's help screen: keys and symbols. */
import { line, span, type Line } from '../spans.ts';

const KEY_BINDINGS: readonly (readonly [key: string, description: string])[] = [
  ['1 2 3 4, tab', 'panels: timeline, node log, checks, violation'],
  ['↑ ↓ PgUp PgDn', 'scroll; Home goes to the start, End follows new lines'],
  ['← →', 'show the log of the previous or next node'],
  ['p', 'pause or resume the workload; faults and the clock keep running'],
  ['f', 'inject a fault by hand; it is recorded, and replay repeats it'],
  ['h', 'heal the latest manual fault; several can be active'],
  ['e', 'end the run early: heal, do the final reads, check the history'],
  ['s c i', 'after a violation: stop, continue, stop and inspect'],
  ['ctrl-c', 'abort: clean up immediately; the verdict is unknown'],
];

const LEGEND: readonly (readonly [sign: string, means: string])[] = [
  ['● ◐ ‖ ✗', 'node: up; some links cut; paused; down or exited'],
  ['○', 'cut off: isolated, deaf (cannot receive) or mute (cannot send)'],
  ['· ✗ ~', 'link: healthy; cut; slow or lossy (cl: all clients)'],
  ['leader?', 'the last status of a node that no longer responds'],
  ['L2 C2 P2 f2', 'in a band: leader, candidate, pre-candidate, follower; term 2'],
  ['2 (2)', 'in a log: an entry of term 2; not yet committed'],
  ['no effect', 'refused operations, and those such as a cas that did not match'],
  ['unknown', 'operations without an answer; they may have taken effect'],
];

export function helpLines(): readonly Line[] {
  const row = ([left, right]: readonly [string, string]): Line => [
    span(` ${left.padEnd(14)} `, 'bold'),
    span(right),
  ];
  return [line(' Keys', 'title'), ...KEY_BINDINGS.map(row), line(' Signs', 'title'), ...LEGEND.map(row)];
}
