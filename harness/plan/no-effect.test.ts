/** Validation refuses settings that a run could not honor. */
import { expect, test } from 'vitest';
import type { Catalogue } from './fields/catalogue.ts';
import { loadCatalogue } from './catalogue/load-catalogue.ts';
import { resolvePlan } from './resolve.ts';

const componentCatalogue = await loadCatalogue();

function problemsOf(text: string, known: Catalogue = componentCatalogue): string {
  const resolved = resolvePlan(`workload: { name: kv }\n${text}`, 'p.yaml', {}, known);
  return 'plan' in resolved ? '' : resolved.problems.map(({ message }) => message).join('\n');
}

const planWithScheduledFault = (fields: string): string =>
  `system: { name: raft-kv }\nschedule: [{ at: 1s, for: 1s, ${fields} }]`;

test.each([
  ['fault: disk, nodes: [n1], trouble: fail, delay: 1s', 'takes no delay'],
  ['fault: do, nodes: [n1], run: dance', 'unknown action'],
  ['fault: delay, links: [n1-n2], delay: 0s', 'has no effect'],
  ['fault: packet, links: [n1-n2]', 'has no effect'],
  ['fault: packet, links: [n1-n2], reorder: 0%', 'has no effect'],
  ['fault: clock, skews: {}', 'has no effect'],
  ['fault: clock, skews: { n1: { offset: 0s, rate: 1 } }', 'has no effect'],
])(
  'a scheduled fault without effect, { %s }, is rejected in a plan, but accepted in a recorded run',
  (fields, message) => {
    expect(problemsOf(planWithScheduledFault(fields))).toContain(message);
    expect(problemsOf(planWithScheduledFault(fields), { ...componentCatalogue, isForReading: true })).toBe(
      '',
    );
    expect(problemsOf(planWithScheduledFault(fields), { ...componentCatalogue, isReplay: true })).toBe('');
  },
);

test.each([
  'fault: disk, nodes: [n1], trouble: slow, delay: 1s',
  'fault: do, nodes: [n1], run: add-member',
  'fault: delay, links: [n1-n2], delay: 0s, jitter: 1ms',
  'fault: packet, links: [n1-n2], loss: 0%, reorder: 1%',
  'fault: clock, skews: { n1: { rate: 1.1 } }',
])('the scheduled fault { %s } has an effect and is accepted', (fields) =>
  expect(problemsOf(planWithScheduledFault(fields))).toBe(''),
);

test('a periodic delay fault with a delay of 0 and no jitter is rejected', () => {
  expect(problemsOf('system: { name: raft-kv }\nnemesis: [{ fault: delay, delay: 0s }]')).toContain(
    'has no effect',
  );
});

test('a plan with more than 120 nodes is rejected on host proxies', () => {
  const client = '{ module: ./client.js, operations: [get, put, cas] }';
  const plan = (host: string, nodes: number): string =>
    `host: ${host}\nsystem: { command: server, ports: [80], nodes: ${nodes}, client: ${client} }`;
  expect(problemsOf(plan('proxies', 120))).toBe('');
  expect(problemsOf(plan('proxies', 121))).toContain('at most 120 nodes');
  expect(problemsOf(plan('netns', 121))).toBe('');
});

test('a plan that sets `openAhead` is refused if its workload has no watch streams', () => {
  const plan = (name: string) =>
    resolvePlan(
      `{ system: { name: etcd }, workload: { name: ${name}, openAhead: 9 } }`,
      'p.yaml',
      {},
      componentCatalogue,
    );
  expect(plan('kv')).toMatchObject({ problems: [{ message: expect.stringContaining('no effect') }] });
  expect(plan('watch')).toMatchObject({ plan: { workload: { openAhead: 9 } } });
});
