/** The data of pages for tests. `text` stands in every place that shows text from a run. */
import type { WhyReport } from '../../../store/why.ts';
import type { RunPage } from '../../html/run-page.ts';
import type { HistoryOperation, OrderStep } from '../../page/data.ts';

/** A result in which only `cause` is necessary. */
export function whyExample(text: string, signature = text, cause = text): WhyReport {
  const points = [0, 3, 10].map((failed, index) => ({ at: 100 * index, runs: 10, failed }));
  const factor = { kind: 'fault' as const, name: text, with: { runs: 12, failed: 12 } };
  return {
    ...{ format: 1, isDeterministic: true, runs: 64, undecided: 1, elapsedMs: 1, interrupted: false },
    finding: { signature, summary: text },
    timeline: {
      end: 300,
      points,
      interval: { from: points[1]!, to: points[2]! },
      events: [{ at: 150, kind: 'log', node: text, text }],
      omitted: 0,
      preceding: [{ at: 90, kind: 'fault', text }],
      rises: [{ from: points[0]!, to: points[1]!, events: [], omitted: 0 }],
    },
    factors: [
      { ...factor, id: 'fault: pause', conclusion: 'unnecessary', without: { runs: 2, failed: 1 } },
      { ...factor, id: cause, conclusion: 'necessary', without: { runs: 9, failed: 0 } },
    ],
    functions: { neighbours: 7, only: [{ name: text, file: text, node: text, at: 150 }] },
    notes: [text],
  };
}

/** A run of 100 operations, 10 ms apart. Its proof has an early write, op 40, and a very short last read, op 198. */
export function runExample(text: string): RunPage {
  const step = (operation: number | undefined, state: string, remaining: readonly number[]): OrderStep => ({
    ...(operation !== undefined && { operation }),
    state,
    reachable: { states: [state], more: false },
    remaining: remaining.map((other) => ({ operation: other, possible: other !== 198, why: text })),
  });
  const operations = Array.from({ length: 100 }, (_, index): HistoryOperation => ({
    ...{ id: 2 * index, process: String(index % 30), key: index % 2 === 1 || index === 20 ? text : 'other' },
    ...{ text: `${index === 99 ? 'get' : 'put'} ${text}`, outcome: 'ok', node: index === 99 ? 'n1' : text },
    ...{
      from: 10 * index,
      until: 10 * index + (index === 99 ? 0.01 : 25),
      isInvolved: index === 20 || index === 99,
    },
  }));
  return {
    ...{ kind: 'Run', title: text, status: { text: 'invalid', tone: 'invalid' }, facts: [['Host', text]] },
    explanation: { pattern: text, sentences: [text, 'second'] },
    checks: [{ checker: text, verdict: 'invalid', summary: text, warnings: [text] }],
    commands: [{ purpose: text, line: text }],
    stacks: [text],
    whyReport: whyExample(text),
    counterexample: {
      ...{ key: text, of: 10, size: { operations: 3, context: [] }, minimal: true, blocked: 198 },
      operations: [
        { id: 40, end: 45, process: text, text: `first ${text}`, node: 'n2', from: 200, until: 225 },
        { id: 50, end: null, process: '2', text: 'second', node: null, from: 250, until: null },
        { id: 198, end: 199, process: '3', text: 'third', node: 'n1', from: 990, until: 990.01 },
      ],
      orders: [
        {
          steps: [
            step(undefined, 'nothing', [40, 50, 198]),
            step(40, `one ${text}`, [50, 198]),
            step(50, 'two', [198]),
          ],
        },
        { steps: [step(undefined, 'nothing', [40, 50, 198]), step(40, 'one', [50, 198])] },
      ],
    },
    history: {
      ...{ hasTimes: true, focus: 198, operations, complete: { from: null, until: null } },
      involved: operations.filter(({ isInvolved }) => isInvolved),
    },
    proofs: [
      {
        name: text,
        level: text,
        transactions: [{ name: 'T1', id: 1, origin: text, process: 1, steps: text }],
        sentences: [text],
        picture: [text],
      },
    ],
    diagrams: [{ title: text, lines: [{ text, kind: 'lost' }] }],
    series: {
      width: 100,
      end: 1050,
      buckets: Array.from({ length: 10 }, (_, ok) => ({
        ok,
        fail: 3,
        info: 0,
        p50: 1,
        p99: ok === 7 ? null : 9,
      })),
    },
    faults: [
      {
        name: 'partition',
        targets: [text],
        about: text,
        from: 15,
        until: 400,
        ok: 1,
        fail: 2,
        info: 3,
      },
    ],
    planText: text,
    environment: { [text]: text },
    logs: {
      nodes: ['n1', text],
      lines: [
        { node: 0, time: 12, text: `early ${text}` },
        { node: 1, time: 210, text: 'elected' },
        { node: 0, time: 220, text: 'stepped down' },
        { node: 0, time: 700, text: 'late' },
      ],
      total: 9,
      gaps: [{ node: 0, from: 800, until: 900, lines: 5 }],
    },
  };
}
