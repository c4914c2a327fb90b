/** Runs the cases of `exec` and `go-test` on the workers of a queue. */
import type { TestCase } from '../../run/command/engine.ts';
import type { JudgedTest, TestSubject } from '../../run/command/test-subject.ts';
import { createNewInputFilter } from '../../store/inputs.ts';
import type { Journal } from '../folder/journal.ts';
import type { Executor } from '../executor.ts';
import { MAX_SEEDS_IN_FLIGHT } from '../seeds-in-flight.ts';

export type TestExecutor<Details> = Executor<TestCase, JudgedTest<Details>>;

/** Rejects with `QueueUnusable`. */
export async function queuedTestExecutor<Details>(
  { spec, name, folder, sources }: TestSubject<Details>,
  queue: string,
  { head: { id, seed, faultline } }: Journal,
  { signal, onNote }: { readonly signal: AbortSignal; readonly onNote: (line: string) => void },
): Promise<TestExecutor<Details>> {
  const [{ connectToQueue }, { receiveTest }] = await Promise.all([
    import('../workers/queue/connection.ts'),
    import('../workers/queue/test-runs.ts'),
  ]);
  const tests = { spec, sources, project: process.cwd() };
  const campaign = {
    id,
    seed,
    faultline,
    plan: name,
    tests,
    host: 'lockstep',
    modules: [],
    limit: 0,
  } as const;
  const { client, workerStatus, close } = await connectToQueue(queue, { campaign, signal, onNote });
  const newInputs = createNewInputFilter();
  return {
    async run(testCase, runSignal) {
      const result = await client.runTest(testCase, runSignal);
      return result === undefined
        ? { kind: 'aborted' }
        : (receiveTest(result, folder, newInputs) as JudgedTest<Details>);
    },
    jobs: MAX_SEEDS_IN_FLIGHT,
    threads: () => client.cores,
    queue: { workerStatus, withdraw: () => client.withdraw(), failureSignal: client.failureSignal },
    close,
  };
}
