/** Gives the procedures of a simulation files of their own. Like a node, they read the real ones, and change only copies in memory. */
import type { Procedure } from '../../../../nemesis/procedures/contract.ts';
import type { FileCalls } from './files/calls.ts';
import { replaceGlobals } from './globals/index.ts';
import type { Escape } from './guard.ts';
import { leaveLoad, runBesideNodes } from './loading.ts';
import { createOutsideFiles } from './outside-files.ts';

type Procedures = ReadonlyMap<string, Procedure>;
type Tools = Parameters<Procedure>[0];

/** Those of the thread's latest simulation. */
let latest: FileCalls | undefined;

/** `escapes` gets the ways to the real machine that the procedures take, such as a child process. */
export async function withOwnFiles(
  load: () => Promise<Procedures>,
  escapes: Set<Escape>,
): Promise<Procedures> {
  replaceGlobals();
  // A step in real time would come at a virtual time that no seed determines.
  const files = (latest = createOutsideFiles(latest, (step) => void Promise.resolve().then(step)));
  const procedures = await runBesideNodes(files, escapes, load);
  return new Map(
    [...procedures].map(([module, run]) => [
      module,
      (tools) => runBesideNodes(files, escapes, () => run(onRealFiles(tools))),
    ]),
  );
}

/** A tool is the harness's code, which writes the history. */
function onRealFiles(tools: Tools): Tools {
  const left = (value: unknown): unknown =>
    typeof value === 'function' ? (...args: unknown[]) => leaveLoad(() => value(...args) as unknown) : value;
  return {
    ...(Object.fromEntries(
      Object.entries(tools).map(([name, tool]) => [name, left(tool)]),
    ) as unknown as Tools),
    inject(fields) {
      const healing = leaveLoad(() => tools.inject(fields)).then(left) as ReturnType<Tools['inject']>;
      // The procedure need not wait for a call.
      healing.catch(() => undefined);
      return healing;
    },
  };
}
