import { expect, test } from 'vitest';
import { lockstepAvailability } from '../../harness/hosts/programs/lockstep/support.ts';
import type { TracerOptions } from './protocol.ts';
import { TracerProcess } from './tracer-process.ts';

const { available } = await lockstepAvailability();

test.runIf(available)(
  'a request to a live tracer that cannot be used again ends it',
  { tags: ['deep'] },
  async () => {
    const tracer = await TracerProcess.start({
      cwd: '/',
      env: { PATH: process.env['PATH']! },
      use: 'commands',
    });
    tracer.isReusable = false;
    expect(await tracer.request('trace', {} as TracerOptions)).toBeUndefined();
    expect(await tracer.whenExited).toBe('exit code 0');
  },
);
