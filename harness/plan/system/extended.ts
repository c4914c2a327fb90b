/** Extends a system with the program fields of a plan. The system supplies the defaults. */
import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { NodeId } from '../../../systems/contract.ts';
import type {
  Action,
  Executable,
  Program,
  ProgramEnv,
  ProgramSystem,
  RunOn,
} from '../../../systems/program.ts';
import { errorText } from '../../../systems/programs/kit/outcome.ts';
import { lookup } from '../fields/diagnostic.ts';
import { requiredExecutables, withAbsoluteFiles } from '../../../platform/os/executables.ts';
import { SetupError } from '../../../platform/node/setup-error.ts';
import { supportedClientOperations, prepareClients } from './clients/index.ts';
import type { CreateClient } from './clients/module-client.ts';
import { hasImages } from './fields/container-fields.ts';
import { extendedNode, fieldsOfKind, type NodeFields } from './extended-node.ts';
import { definesClient, type ProgramFields } from './fields/fields.ts';
import { portsOf } from './ports.ts';
import type { PrepareStep, Probe } from './fields/probe-fields.ts';
import { probeAndMatch } from './probes.ts';

/** Timeout in ms of an action's request. Shorter than the time for which the nemesis waits for the action. */
const ACTION_TIMEOUT_MS = 20_000;
const PREPARE_TIMEOUT_MS = 30_000;
const PREPARE_INTERVAL_MS = 250;

/** The program fields of a plan. */
export interface PlanProgramFields extends ProgramFields {
  /** The absolute path of the folder that relative paths refer to. */
  readonly folder: string;
}

export function extendedSystem(base: ProgramSystem, fields: NodeFields): ProgramSystem {
  const { client = {}, marks = {}, folder } = fields;
  const described = Object.entries(marks).map(([mark, pattern]) => [
    mark,
    `a line of output matches ${pattern}`,
  ]);
  const system: ProgramSystem = {
    ...base,
    marks: { ...base.marks, ...Object.fromEntries(described) },
    program: extendedProgram(base, fields),
    async prepare(config, load) {
      for (const kind of uncontainerizedNodeKinds(fields)) checkProbeFiles(kind);
      await base.prepare?.(config, load);
    },
  };
  if (!definesClient(client)) return system;
  let createClient: CreateClient;
  return {
    ...system,
    operations: supportedClientOperations(client),
    objects: {},
    async prepare(config, load) {
      await system.prepare?.(config, load);
      createClient = await prepareClients(client, folder);
    },
    createClient: (env, config) => createClient(env, config),
  };
}

function extendedProgram({ program, leaderRole }: ProgramSystem, fields: NodeFields): Program {
  const kinds = Object.entries(program.kinds ?? {}).map(([name, kind]) => [
    name,
    extendedNode(kind, fieldsOfKind(fields, name), leaderRole),
  ]);
  const actions = Object.entries(fields.actions ?? {})
    .filter(([, { sql }]) => sql === undefined)
    .map(([name, probe]): [string, Action] => [
      name,
      {
        about: probe.http ?? probe.send ?? probe.command?.join(' ') ?? '',
        run: (env, node, runOn) => runProbeOnNode(probe, fields, env, node, runOn),
      },
    ]);
  const tools = executablesNeededByProbes(fields).filter(
    ({ name }) => !program.needs.some((need) => need.name === name),
  );
  const ports = program.ports === undefined && fields.ports === undefined ? undefined : portsOf(fields);
  return {
    ...extendedNode(program, fields, leaderRole),
    ...(program.kinds && { kinds: Object.fromEntries(kinds) }),
    needs: [...program.needs, ...tools],
    ...(ports && { ports: [...new Set([...(program.ports ?? []), ...ports])] }),
    shows: { ...program.shows, ...fields.marks },
    actions: { ...program.actions, ...Object.fromEntries(actions) },
    async prepare(env, runOn, options) {
      await program.prepare?.(env, runOn, options);
      for (const step of [fields.prepare ?? []].flat()) await runPrepareStep(step, fields, env, runOn);
    },
  };
}

/** Returns the fields of the kinds whose commands use the machine's files, not those of an image. */
function uncontainerizedNodeKinds(system: NodeFields): readonly NodeFields[] {
  const kinds = [undefined, ...Object.keys(system.kinds ?? {})].map((kind) => fieldsOfKind(system, kind));
  return kinds.filter((kind) => !hasImages(kind));
}

/** Throws if a probe's command is a path that does not exist, because nodes would then seem not to answer. */
function checkProbeFiles({ ready, status, setup, files = {}, folder }: NodeFields): void {
  for (const [path = ''] of [ready?.command ?? [], status?.command ?? []]) {
    // `setup` or `files` may create the command in the data folder, which is the probe's working directory.
    const mayBeMade = setup !== undefined || Object.keys(files).some((file) => path.endsWith(file));
    if (!path.includes('/') || path.includes('{') || mayBeMade || existsSync(resolve(folder, path))) continue;
    throw new SetupError(
      `the probe command ${path} does not exist; a relative path starts at the plan's folder`,
    );
  }
}

/** Returns the executables that probes and `prepare` need. A missing one would otherwise look like a node failure. */
function executablesNeededByProbes(system: NodeFields): readonly Executable[] {
  const probes = uncontainerizedNodeKinds(system)
    .filter(({ env }) => env?.['PATH'] === undefined)
    .flatMap(({ ready, status, prepare = [] }) => [ready, status, ...[prepare].flat()]);
  const needs = probes.flatMap((probe) =>
    probe?.command ? requiredExecutables(withAbsoluteFiles(probe.command, system.folder)) : [],
  );
  const names = new Set(needs.map(({ name }) => name).filter((name) => !name.includes('{')));
  return [...names].map((name) => ({ name, isTool: true }));
}

/** Runs an action or a preparation step on a node, and returns the response. Rejects if the request fails. */
async function runProbeOnNode(
  probe: Probe,
  fields: NodeFields,
  env: ProgramEnv,
  node: NodeId,
  runOn: RunOn,
): Promise<string> {
  const templates = fieldsOfKind(fields, env.describe?.(node).kind);
  const answer = await probeAndMatch(probe, { node, env, runOn, templates, timeout: ACTION_TIMEOUT_MS });
  return probe.http === undefined ? answer.trim() : answer;
}

async function runPrepareStep(
  step: PrepareStep,
  fields: NodeFields,
  env: ProgramEnv,
  runOn: RunOn,
): Promise<void> {
  const { on = env.nodes[0]!, within = PREPARE_TIMEOUT_MS } = step;
  const node = lookup(env.kinds ?? {}, on)?.[0] ?? on;
  const deadline = env.now() + within;
  for (;;) {
    try {
      await runProbeOnNode(step, fields, env, node, runOn);
      return;
    } catch (error) {
      if (env.now() > deadline)
        throw new Error(
          `\`prepare\` did not succeed on ${node} within ${within / 1000} s: ${errorText(error)}`,
          { cause: error },
        );
    }
    await sleep(PREPARE_INTERVAL_MS);
  }
}
