/**
 * Asks for confirmation before replaying a run that connects to other machines and executes commands. The run folder
 * may come from someone else.
 */
import { machinesOf } from '../../hosts/settings/machines.ts';
import type { Plan } from '../../plan/index.ts';
import type { PlanProgramFields } from '../../plan/system/extended.ts';
import { printableLine } from '../../../platform/text/printable.ts';
import { printError, stderr } from '../output.ts';

/** Returns false after printing why the run must not start. */
export async function confirmConnection({ system }: Plan, isAllowed: boolean | undefined): Promise<boolean> {
  const fields = system.described ?? system.extension;
  if (fields === undefined || (fields.at ?? fields.machines) === undefined || isAllowed === true) return true;
  for (const line of describeRunEffects(fields)) stderr.line(printableLine(line));
  if (process.stdin.isTTY) {
    stderr.line('continue? [y/N]');
    const answer = await new Promise((resolve) => process.stdin.once('data', resolve).once('end', resolve));
    process.stdin.pause();
    if (/^y(es)?$/i.test(String(answer).trim())) return true;
  }
  printError("not connecting without consent: read the run's plan.yaml, then pass --yes");
  return false;
}

function describeRunEffects(fields: PlanProgramFields): readonly string[] {
  const { at, login = {}, faults = {}, client = {}, ssh, upload = [] } = fields;
  const variables = Object.values(login).filter((text) => text?.startsWith('${'));
  const nodes = [fields, ...Object.values(fields.kinds ?? {})];
  const steps = [fields.prepare ?? [], ...Object.values(fields.actions ?? {})].flat();
  const ofNodes = [
    ...nodes.flatMap(({ command, processes = {}, setup, ready, status }) => [
      command,
      ...Object.values(processes),
      setup,
      ready?.command,
      status?.command,
    ]),
    ...steps.map(({ command }) => command),
  ];
  const local = [
    ssh,
    client.program,
    ...Object.values(faults).flatMap((fault) => Object.values(fault ?? {})),
  ];
  const running = (
    location: string,
    commands: readonly (readonly string[] | undefined)[],
  ): readonly string[] =>
    commands.flatMap((words) => (words === undefined ? [] : `it runs on ${location}: ${words.join(' ')}`));
  const machines = machinesOf(fields).map((machine) => machine.ssh);
  return [
    at === undefined
      ? `this run logs in to ${machines.join(', ')} with SSH, starts programs and injects faults there`
      : `this run connects to ${Object.values(at).join(', ')} and writes data there`,
    ...(variables.length > 0 ? [`it sends ${variables.join(' and ')} from your environment`] : []),
    ...(upload.length > 0 ? [`it uploads ${upload.join(', ')} from ${fields.folder}`] : []),
    ...(client.module === undefined ? [] : [`it loads the client module ${client.module}`]),
    ...running('this machine', local),
    ...running(at === undefined ? 'those machines' : 'this machine', ofNodes),
  ];
}
