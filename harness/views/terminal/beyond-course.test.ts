import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { buildSpace } from '../../campaign/space/space.ts';
import { formatProblems, loadCatalogue, loadPlan } from '../../plan/index.ts';
import { nonCourseFaultLines } from './beyond-course.ts';

async function loadPlanWith(protocol: string, fault: string) {
  const folder = mkdtempSync(join(tmpdir(), 'faultline-course-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const file = join(folder, 'plan.yaml');
  const workload = protocol === 'labrpc' ? '{ name: kv, ops: { get: 1, put: 1 } }' : '{ name: broadcast }';
  writeFileSync(
    file,
    `name: course
system: { protocol: ${protocol}, command: cat, nodes: 3 }
workload: ${workload}
nemesis: [{ ${fault}, every: 2s, for: 1s }]
time: 10s
`,
  );
  const catalogue = await loadCatalogue([file]);
  const loaded = loadPlan(file, {}, catalogue);
  if ('problems' in loaded) throw new Error(formatProblems(loaded.problems));
  return { plan: loaded.plan, catalogue };
}

test.each([
  ['labrpc', 'fault: partition', undefined],
  ['labrpc', 'fault: crash', undefined],
  ['labrpc', 'fault: partition, mode: stall', 'deliver a message that a partition has blocked'],
  ['labrpc', 'fault: packet, duplicate: 5%', 'duplicate a message'],
  ['labrpc', 'fault: packet, reorder: 5%', 'delay a request by more than 27 ms'],
  ['maelstrom', 'fault: crash', 'crash a server'],
])(
  "shrink adds a note only for a fault that the course lab's own tests never inject (protocol %s, %s; note: %s)",
  async (protocol, fault, note) => {
    const { plan } = await loadPlanWith(protocol, fault);
    expect(nonCourseFaultLines(plan, true)).toEqual(
      note === undefined ? [] : [expect.stringContaining(note)],
    );
  },
);

test.each([
  ['labrpc', 'fault: partition', ['discard']],
  ['maelstrom', 'fault: partition', ['discard']],
  ['labrpc', 'fault: partition, mode: stall', ['discard', 'stall']],
])(
  'for the protocol %s with %s, explore generates partitions with the modes %j',
  async (protocol, fault, modes) => {
    const { plan, catalogue } = await loadPlanWith(protocol, fault);
    expect(buildSpace(plan, catalogue, plan.host).faults?.modes).toEqual(modes);
  },
);
