/** `why` and `trace` on a server that forgets every write from the fifth on. */
import { expect, test } from 'vitest';
import { canDebug, Project } from '../debug/testing/project.ts';

test.runIf(canDebug)(
  'one replay names the code between the operations of a proof, and a part of the timeline is that of the whole',
  { tags: ['deep'] },
  async () => {
    const project = await Project.create('cc -g -O0 -o server server.c');
    await project.run('forget', { onViolation: 'continue' });

    const why = await project.faultline('why', '--budget', '1ms');
    expect(why.all).toMatch(
      /The operations of the proof:\n[^]* n1 +op \d+: read k1 → [^]*\bput \(server\.c:\d+\)[^]*\n1 run in/,
    );
    expect([why.exitCode, why.all.includes('wait_forever')]).toEqual([0, false]);

    const trace = async (...options: string[]) =>
      (await project.faultline('trace', '--syscalls', '--json', ...options)).stdout.split('\n');
    const early = (await trace()).filter((line) => JSON.parse(line).time <= 200e6);
    expect(early.length).toBeGreaterThan(20);
    expect(await trace('--time', '0s..200ms')).toEqual(early);
  },
);
