/** Runs an executable script as a procedure. The host runs its processes. */
import type { NodeId } from '../../systems/contract.ts';
import type { ProcedureEffect } from '../faults/procedure.ts';
import type { LaneContext } from '../lane.ts';
import type { Random } from '../random.ts';
import { resolveTarget } from '../targets.ts';
import type { ScriptEnd, ScriptTools } from './operator.ts';

const PLACEHOLDER = /\{\{([\w.-]+)\}\}|(?<![$%])\{([\w-]+)(\.ip)?\}/g;
const LINK_POLL_MS = 50;

/** What a script needs of its `ProcedureRun`. */
export interface ScriptRunner extends Pick<ScriptTools, 'signal' | 'fail'> {
  readonly context: LaneContext;
  readonly random: Random;
  readonly lane: string;
  /** Records `work` as an action, which has failed if it rejects. */
  readonly step: (
    name: string,
    node: NodeId | undefined,
    command: string,
    work: () => Promise<null>,
  ) => Promise<unknown>;
}

/** Resolves with why the script has given up, or with undefined if it has completed. */
export async function runScript(effect: ProcedureEffect, runner: ScriptRunner): Promise<string | undefined> {
  const { host, holds, clock, record } = runner.context;
  const { signal, fail, lane } = runner;
  const args = await resolveArguments(effect.args ?? [], runner);
  if (typeof args === 'string') return args;

  const end = await host.operator!.runScript(
    { path: effect.module, args, starts: effect.starts },
    {
      signal,
      fail,
      setRunning: (node, isRunning) => holds.setRunning(node, isRunning),
      print: (line) => record({ process: lane, type: 'info', f: 'procedure.output', value: line }),
      async step({ line, label, node, command }, work) {
        let running!: Promise<ScriptEnd>;
        await runner.step(`${line} ${label}`, node, command, async () => {
          const problem = problemOf(await (running = work()));
          if (problem !== undefined) throw new Error(problem);
          return null;
        });
        return running;
      },
      async awaitLink(from, to, timeout) {
        const deadline = clock.now() + timeout;
        while (holds.isCut(from, to) && clock.now() < deadline && !signal.aborted)
          await clock.sleepUntil(clock.now() + LINK_POLL_MS, AbortSignal.any([signal]));
        return !holds.isCut(from, to);
      },
    },
  );
  return problemOf(end);
}

function problemOf({ code, lastWords }: ScriptEnd): string | undefined {
  if (code === 0) return undefined;
  return `exited with code ${code}${lastWords && `: ${lastWords}`}`;
}

/** Replaces each `{ROLE}` by a node that has it now, the same one each time. Returns a string if there is none. */
async function resolveArguments(
  args: readonly string[],
  { context, random, signal }: ScriptRunner,
): Promise<readonly string[] | string> {
  const { host, clock, leaderRole = 'leader' } = context;
  const options = { host, clock, random, signal, leaderRole, trigger: undefined };
  const holders = new Map<string, NodeId>();
  for (const [, , role] of args.join('\n').matchAll(PLACEHOLDER)) {
    if (role === undefined || holders.has(role)) continue;
    const target = await resolveTarget(
      role === 'leader' ? role : role === 'follower' ? 'followers' : { role },
      options,
    );
    if ('skipped' in target) return `found no node for {${role}}: ${target.skipped}`;
    // An operator would not choose a node that is visibly away.
    const running = target.nodes.filter((node) => host.state(node) === 'up');
    const candidates = running.length > 0 ? running : target.nodes;
    holders.set(role, candidates[random.int(candidates.length)]!);
  }
  return args.map((arg) =>
    arg.replaceAll(PLACEHOLDER, (_, literal?: string, role?: string, ip?: string) => {
      const node = holders.get(role!);
      if (node === undefined) return `{${literal}}`;
      return ip === undefined ? node : host.operator!.addressOf(node);
    }),
  );
}
