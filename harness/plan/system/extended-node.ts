/** Applies a plan's fields to the definition of a node: arguments, variables, files, setup and probes. */
import type { NodeId } from '../../../systems/contract.ts';
import type { Command, NodeProgram, ProgramEnv, ProgramNode, RunOn } from '../../../systems/program.ts';
import type { KindFields, ProgramFields } from './fields/fields.ts';
import { pathsReadByRules } from './fields/invariant-fields.ts';
import { expandCommand, expandTexts, expandWords, type TemplateFields } from './node-templates.ts';
import { acceptsConnections, sendProbe, probeAndMatch, type ProbeTarget } from './probes.ts';
import { createStatusLineParser } from './status-lines.ts';
import { statusContextOf, hasProbe, fetchStatus } from './status.ts';

/** The fields of a plan's `system` that apply to one kind of node. */
export type NodeFields = ProgramFields & TemplateFields & Pick<KindFields, 'args' | 'migrate'>;

/** Returns the system's fields, overridden by those of `kind`. */
export function fieldsOfKind(system: NodeFields, kind: string | undefined): NodeFields {
  const kindFields = kind === undefined ? undefined : system.kinds?.[kind];
  if (kindFields === undefined) return system;
  if (kindFields.name !== undefined) return { folder: system.folder, lists: system.lists, ...kindFields };
  const hasCommand = (kindFields.command ?? kindFields.processes) !== undefined;
  return {
    ...system,
    ...(hasCommand && { command: undefined, processes: undefined }),
    ...kindFields,
    args: [...(system.args ?? []), ...(kindFields.args ?? [])],
    env: { ...system.env, ...kindFields.env },
    files: { ...system.files, ...kindFields.files },
  };
}

export function extendedNode<Base extends NodeProgram>(
  base: Base,
  fields: NodeFields,
  leaderRole: string,
): Base {
  const { args = [], files, setup, migrate, ready, status, stop, restart, user } = fields;
  const mainCommand = (node: ProgramNode, usual: readonly string[]): readonly string[] => {
    const { command, args: joinArgs = [] } = (node.wasWiped === true && fields.membership) || {};
    const argv = command === undefined ? usual : expandCommand(node, command, fields).argv;
    return [...argv, ...expandWords(node, [...args, ...joinArgs], fields)];
  };
  const extended = (node: ProgramNode, { argv, env, cwd }: Command, isFirst: boolean): Command => ({
    ...(cwd !== undefined && { cwd }),
    argv: isFirst ? mainCommand(node, argv) : argv,
    env: { ...env, ...expandTexts(node, fields.env, fields) },
  });
  const probed = (env: ProgramEnv, node: NodeId, runOn: RunOn): ProbeTarget => ({
    node,
    env,
    runOn,
    templates: fields,
  });
  const reading = { leaderRole, factPaths: pathsReadByRules(fields.invariants) };
  const readLine = status?.log === undefined ? undefined : createStatusLineParser(status);
  const additions: NodeProgram = {
    ...(base.command && { command: (node) => extended(node, base.command!(node), true) }),
    ...(base.processes && {
      processes: Object.fromEntries(
        Object.entries(base.processes).map(([name, command], index) => [
          name,
          (node: ProgramNode) => extended(node, command(node), index === 0),
        ]),
      ),
    }),
    files: (node) => ({ ...base.files?.(node), ...expandTexts(node, files, fields) }),
    async setup(node, run) {
      await base.setup?.(node, (command) => run(extended(node, command, false)));
      if (setup === undefined) return;
      // The other files wait, because a setup such as `initdb` needs an empty folder.
      const command = expandCommand(node, setup, fields);
      const named = Object.entries(expandTexts(node, files, fields)).filter(([path]) =>
        new RegExp(`(?<![\\w.-])${RegExp.escape(path)}(?![\\w.-])`).test(command.argv.join(' ')),
      );
      await run({ ...command, ...(named.length > 0 && { files: Object.fromEntries(named) }) });
    },
    ...(migrate && { migrate: (node) => expandCommand(node, migrate, fields) }),
    async ready(env, nodes, runOn) {
      if (base.ready !== undefined && !(await base.ready(env, nodes, runOn))) return false;
      await Promise.all(nodes.map((node) => checkReady(fields, probed(env, node, runOn))));
      return true;
    },
    ...(ready && {
      async readyAfterRestart(env, node, runOn) {
        await checkReady(fields, probed(env, node, runOn));
        return (await base.readyAfterRestart?.(env, node, runOn)) ?? true;
      },
    }),
    ...(ready?.log !== undefined && { says: ready.log }),
    ...(ready?.within !== undefined && { within: ready.within }),
    ...(status &&
      hasProbe(status) && {
        status: (env, node, runOn) => fetchStatus(status, probed(env, node, runOn), reading),
      }),
    ...(readLine && {
      statusIn: (line, env, node) => readLine(line, () => statusContextOf(env, node, reading)),
    }),
    ...(stop && { stop }),
    ...(restart && { restart }),
    ...(user !== undefined && { user }),
  };
  return { ...base, ...additions };
}

/** Rejects with the reason if the node is not ready. Every condition in `ready` must hold. */
async function checkReady(
  { ready = {}, status, client }: NodeFields,
  probeTarget: ProbeTarget,
): Promise<void> {
  const { port, http, command, send, match, log } = ready;
  const { env, node } = probeTarget;
  if (send !== undefined) await probeAndMatch({ send, port, match }, probeTarget);
  else if (port !== undefined) await acceptsConnections(env.reach(node, port));
  if (http !== undefined) await probeAndMatch({ ...ready, command: undefined, send: undefined }, probeTarget);
  if (command !== undefined) await probeAndMatch({ command, match }, probeTarget);
  if ((port ?? http ?? command ?? log) !== undefined) return;
  const servesClients = [client?.to ?? node]
    .flat()
    .some((name) => name === node || env.kinds?.[name]?.includes(node));
  if (status !== undefined && hasProbe(status)) await sendProbe(status, probeTarget);
  else if (client?.http !== undefined && servesClients)
    await acceptsConnections(env.reach(node, client.http));
}

/** Returns whether `checkReady` tests anything on the nodes of a kind. */
export function checksReadiness({ ready = {}, status, client }: NodeFields, kind: string): boolean {
  const { port, http, command, log } = ready;
  const servesHttp = client?.http !== undefined && [client.to ?? kind].flat().includes(kind);
  return servesHttp || (port ?? http ?? command ?? log ?? status) !== undefined;
}
