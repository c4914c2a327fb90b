import { expect, test } from 'vitest';
import { lockstepAvailability } from '../../harness/hosts/programs/lockstep/support.ts';
import { Lease } from './pool.ts';
import { trace } from './testing/trace.ts';

test.runIf((await lockstepAvailability()).available)(
  'the start of the driver may compute for longer than the limit that ends a program as a spin',
  { tags: ['deep'] },
  async () => {
    // About 0.7 s of CPU time: many times the limit, and a small part of what the driver gets.
    const argv = ['awk', 'BEGIN { for (i = 0; i < 2e7; i++) sum += i }'];
    const spinLimit = 0.1;
    const { end, folder } = await trace(argv, { spinLimit });
    expect(end.kind).toBe('unsupported');

    const lease = await Lease.acquire({ cwd: folder, env: { PATH: '/usr/bin:/bin' }, use: 'drivers' });
    lease.tracer.child.send('the plan');
    const reply = await lease.tracer.request('trace', {
      argv,
      spinLimit,
      folder,
      isDriver: true,
      seed: 1,
      visiblePaths: [folder],
    });
    await lease.release();
    expect(reply?.summary?.end).toEqual({ kind: 'exited', code: 0 });
  },
);
