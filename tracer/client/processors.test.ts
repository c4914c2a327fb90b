/**
 * The processors that traced programs see, and loops that poll without waiting.
 *
 * @module-tag deep
 */
import { describe, expect, test } from 'vitest';
import { lockstepAvailability } from '../../harness/hosts/programs/lockstep/support.ts';
import { trace } from './testing/trace.ts';

const { available } = await lockstepAvailability();

describe.runIf(available)('a command in lockstep', () => {
  test('a traced command sees the same number of processors through every interface', async () => {
    const script = `
      nproc; getconf _NPROCESSORS_ONLN; getconf _NPROCESSORS_CONF
      grep -c ^processor /proc/cpuinfo; grep -c '^cpu[0-9]' /proc/stat; ls -d /sys/devices/system/cpu/cpu[0-9]* | wc -l
      cat /sys/devices/system/cpu/online; grep Cpus_allowed /proc/self/status`;
    const { output, cpus } = await trace(['sh', '-c', script], { cpus: 5 });
    expect(output).toBe(`${'5\n'.repeat(6)}0-4\nCpus_allowed:\t1f\nCpus_allowed_list:\t0-4\n`);
    expect(cpus).toBe(5);
  });

  test('a traced command passes its affinity to its children, and cannot select a processor that does not exist', async () => {
    const script = `
      taskset -c 1,3 sh -c 'nproc; grep allowed_list /proc/self/status | head -1'
      taskset -c 2 cut -d ' ' -f 39 /proc/self/stat; taskset -c 4 true 2>/dev/null || echo refused`;
    const { output } = await trace(['sh', '-c', script], { cpus: 4 });
    expect(output).toBe('2\nCpus_allowed_list:\t1,3\n2\nrefused\n');
  });

  test('the number of processors that a traced command sees depends on the seed', async () => {
    const seen = new Set<string>();
    for (let seed = 1; seed <= 8 && seen.size < 2; seed++) {
      const { output, cpus } = await trace(['nproc'], { seed });
      expect(output).toBe(`${cpus}\n`);
      seen.add(output);
    }
    expect(seen.size).toBe(2);
  });

  test('virtual time passes while a command polls in a loop without a timeout', async () => {
    const script = `use IO::Poll; pipe IN, OUT; unless (fork) { select undef, undef, undef, 0.05; syswrite OUT, 1; exit }
      $poll = IO::Poll->new; $poll->mask(\\*IN => POLLIN); 1 until $poll->poll(0)`;
    const { end, virtualMs } = await trace(['perl', '-e', script]);
    expect(end).toEqual({ kind: 'exited', code: 0 });
    expect(virtualMs).toBeLessThan(60);
  });
});
