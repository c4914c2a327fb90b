/**
 * Asks for confirmation before replaying a run that connects to a running system and executes commands. The run folder
 * may come from someone else.
 */
import type { Plan } from '../../plan/index.ts';
import { printableLine } from '../../words/printable.ts';
import { complain, stderr } from '../output.ts';

/** Returns false after printing why the run must not start. */
export async function mayConnect({ system }: Plan, isAllowed: boolean | undefined): Promise<boolean> {
  const { at, login = {}, faults = {} } = system.described ?? system.extension ?? {};
  if (at === undefined || isAllowed === true) return true;
  const variables = Object.values(login).filter((text) => text?.startsWith('${'));
  const commands = Object.values(faults).flatMap((fault) =>
    Object.values(fault ?? {}).map((words) => words?.join(' ')),
  );
  const lines = [
    `this run connects to ${Object.values(at).join(', ')} and writes data there`,
    ...(variables.length > 0 ? [`it sends ${variables.join(' and ')} from your environment`] : []),
    ...commands.map((command) => `it runs on this machine: ${command}`),
  ];
  for (const line of lines) stderr.line(printableLine(line));
  if (process.stdin.isTTY) {
    stderr.line('continue? [y/N]');
    const answer = await new Promise((resolve) => process.stdin.once('data', resolve).once('end', resolve));
    process.stdin.pause();
    if (/^y(es)?$/i.test(String(answer).trim())) return true;
  }
  complain("not connecting without consent: read the run's plan.yaml, then pass --yes");
  return false;
}
