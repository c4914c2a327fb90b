/**
 * A failure that a refused system call has caused is not a failure of the program.
 *
 * @module-tag deep
 */
import { describe, expect, test } from 'vitest';
import { lockstepAvailability } from '../../harness/hosts/programs/lockstep/support.ts';
import { trace } from './testing/trace.ts';

const { available } = await lockstepAvailability();
const IO_URING_CALL = 'syscall(425, 1, 0)';
const SLEEP_CALL = 'select(undef, undef, undef, 0.01)';

describe.runIf(available)('a program whose call is refused', () => {
  test.for([
    ['aborts at once', `${IO_URING_CALL}; kill ABRT => $$`],
    [
      'names the error after further work',
      `${IO_URING_CALL}; $error = "$!"; ${SLEEP_CALL}; die "no ring: $error"`,
    ],
    [
      'fails in a child, and its parent fails too',
      `if (fork == 0) { ${IO_URING_CALL}; exit 1 } wait; exit 2`,
    ],
  ])('a program whose system call is refused is reported as unsupported if it %s', async ([, script]) => {
    expect((await trace(['perl', '-e', script!])).end).toEqual({
      kind: 'unsupported',
      reason: expect.stringMatching(
        /\(perl, thread \d+\) failed after the tracer refused the system call io_uring_setup$/,
      ),
    });
  });

  test.for([
    ['carries on and fails later', `${IO_URING_CALL}; ${SLEEP_CALL}; exit 3`, 3],
    ['reports the error and succeeds', `${IO_URING_CALL}; warn "no ring: $!"`, 0],
    [
      'ignores the failure of its child',
      `if (fork == 0) { ${IO_URING_CALL}; exit 1 } wait; ${SLEEP_CALL}; exit 3`,
      3,
    ],
  ] as const)(
    'a program whose system call is refused keeps its exit code if it %s',
    async ([, script, code]) => {
      expect((await trace(['perl', '-e', script])).end).toEqual({ kind: 'exited', code });
    },
  );
});
