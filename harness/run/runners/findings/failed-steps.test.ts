import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { trace } from '../../../../tracer/client/testing/trace.ts';
import { OUTPUT_FILE } from '../../../../tracer/index.ts';
import { lockstepAvailability } from '../../../hosts/programs/lockstep/support.ts';
import { determineCommandOutcome } from '../../command/command-findings.ts';

/** A runner that logs an error and starts a failing program of its own before it reports one failed test. */
const RUNNER = String.raw`awk 'BEGIN { system("echo error: only a log; /bin/false; exit 1"); print "1..1\nnot ok 1 - mail"; exit 1 }'`;

describe.runIf((await lockstepAvailability()).available)(
  'a script with a failed test',
  { tags: ['deep'] },
  () => {
    test.each([
      [
        'an earlier program complains',
        `sh -c 'echo lost a table; exit 3'; ${RUNNER}`,
        ['sh exited with 3: lost a table'],
      ],
      ['an earlier program fails silently', `/bin/false; ${RUNNER} | cat`, ['false exited with 1']],
      ['a failure is ignored', `cmp -s /bin/sh /bin/ls || true; ${RUNNER}`, []],
      ...['sh', 'bash'].map((shell): [string, string, string[]] => [
        `a file for ${shell} ignores one of two failures`,
        `cat >/tmp/steps <<'END'\ncmp -s /bin/sh /bin/ls || true\n/bin/false\n${RUNNER}\nEND\n${shell} /tmp/steps`,
        ['false exited with 1'],
      ]),
      [
        'the shell complains',
        `echo 'error: lost a table'; ${RUNNER}`,
        ['a step failed: error: lost a table'],
      ],
      [
        'only probes and retried commands fail',
        `grep -q x /dev/null; until sort /tmp/up-now; do : >/tmp/up-now; done; out=$(${RUNNER}); echo "$out"`,
        [],
      ],
    ])('has the findings of its other steps if %s', async (_, script, expected) => {
      const { end, folder } = await trace(['sh', '-c', `${script}; exit 1`]);
      const { findings } = determineCommandOutcome(
        { end, folder, outputFile: join(folder, OUTPUT_FILE) },
        1000,
        false,
      );
      expect(findings.map(({ summary }) => summary)).toEqual(['mail failed', ...expected]);
    });
  },
);
