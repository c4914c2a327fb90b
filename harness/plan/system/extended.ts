/** Extends a system with the program fields of a plan. The system supplies the defaults. */
import { existsSync, statSync } from 'node:fs';
import { resolve } from 'node:path';
import type { Action, Executable, Program, ProgramSystem } from '../../../systems/program.ts';
import { requiredExecutables } from '../../../platform/os/executables.ts';
import { SetupError } from '../../../platform/node/setup-error.ts';
import { supportedClientOperations, prepareClients } from './clients/index.ts';
import type { CreateClient } from './clients/module-client.ts';
import { hasImages } from './fields/container-fields.ts';
import { extendedNode, fieldsOfKind, type NodeFields, checksReadiness } from './extended-node.ts';
import { definesClient, type ProgramFields } from './fields/fields.ts';
import { locateFiles, workingDirectoryOf } from './node-templates.ts';
import { portsOf } from './ports.ts';
import { NodeSteps } from './steps/node-steps.ts';
import { findPlaceholders } from './template-vars.ts';
import { findOffendingRows, hasNoData } from './steps/state-rules.ts';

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
  const nodeSteps = new NodeSteps(fields);
  const system: ProgramSystem = {
    ...base,
    marks: { ...base.marks, ...Object.fromEntries(described) },
    program: extendedProgram(base, fields, nodeSteps),
    async prepare(config, load) {
      for (const kind of uncontainerizedNodeKinds(fields)) {
        checkWorkingDirectory(kind);
        checkProbeFiles(kind);
      }
      await base.prepare?.(config, load);
    },
  };
  if (!definesClient(client)) return system;
  let createClient: CreateClient;
  return {
    ...system,
    operations: supportedClientOperations(client),
    objects: {},
    delivery: ['route', 'resend'],
    async prepare(config, load) {
      await system.prepare?.(config, load);
      createClient = await prepareClients(client, folder, () => nodeSteps.preparedValues, load);
    },
    createClient: (env, config) => createClient(env, config),
  };
}

function extendedProgram(
  { program, leaderRole }: ProgramSystem,
  fields: NodeFields,
  nodeSteps: NodeSteps,
): Program {
  const startedOf = (kind?: string): Pick<Program, 'started'> =>
    fieldsOfKind(fields, kind).started === undefined
      ? {}
      : { started: (env, node, runOn) => nodeSteps.started(env, node, runOn) };
  const kinds = Object.entries(program.kinds ?? {}).map(([name, kind]) => [
    name,
    {
      ...extendedNode(kind, fieldsOfKind(fields, name), leaderRole),
      ...startedOf(name),
      lacksReadyCheck:
        (kind.lacksReadyCheck ?? (kind.ready ?? kind.says ?? kind.status) === undefined) &&
        !checksReadiness(fieldsOfKind(fields, name), name),
    },
  ]);
  const actions = Object.entries(fields.actions ?? {})
    .map(([name, action]) => [name, [action].flat()] as const)
    .filter(([, steps]) => steps.every(({ sql }) => sql === undefined))
    .map(([name, steps]): [string, Action] => [
      name,
      {
        about: steps.map(({ http, send, command }) => http ?? send ?? command?.join(' ')).join(', then '),
        run: (env, node, runOn, values) => nodeSteps.act(steps, env, node, runOn, values),
      },
    ]);
  const tools = executablesNeededByProbes(fields).filter(
    ({ name }) => !program.needs.some((need) => need.name === name),
  );
  const ports = program.ports === undefined && fields.ports === undefined ? undefined : portsOf(fields);
  return {
    ...extendedNode(program, fields, leaderRole),
    ...startedOf(),
    ...(program.kinds && { kinds: Object.fromEntries(kinds) }),
    needs: [...program.needs, ...tools],
    ...(ports && { ports: [...new Set([...(program.ports ?? []), ...ports])] }),
    shows: { ...program.shows, ...fields.marks },
    actions: { ...program.actions, ...Object.fromEntries(actions) },
    offendingRows: (rule, env, runOn) => findOffendingRows(rule, fields, nodeSteps, env, runOn),
    hasNoData: (rule, env, runOn) => hasNoData(rule, fields, env, runOn),
    ...(fields.membership && { membership: (env, node, runOn) => nodeSteps.membership(env, node, runOn) }),
    ...(program.copied === undefined && usesPreparedValues(fields) && { copied: 'before-prepare' as const }),
    async prepare(env, runOn, options) {
      await program.prepare?.(env, runOn, options);
      await nodeSteps.prepare(env, runOn);
    },
    awaitPrepared: (env, runOn) => nodeSteps.awaitPrepared(env, runOn),
  };
}

/** Returns the fields of the kinds whose commands use the machine's files, not those of an image. */
function uncontainerizedNodeKinds(system: NodeFields): readonly NodeFields[] {
  const kinds = [undefined, ...Object.keys(system.kinds ?? {})].map((kind) => fieldsOfKind(system, kind));
  return kinds.filter((kind) => !hasImages(kind));
}

function checkWorkingDirectory(fields: NodeFields): void {
  const cwd = workingDirectoryOf(fields);
  if (cwd !== undefined && statSync(cwd, { throwIfNoEntry: false })?.isDirectory() !== true)
    throw new SetupError(`\`cwd\`: there is no folder ${cwd}; a relative path starts at the plan's folder`);
}

/** Throws if a probe's command is a path that does not exist, because nodes would then seem not to answer. */
function checkProbeFiles({ ready, status, setup, files = {}, folder, cwd }: NodeFields): void {
  for (const words of [ready?.command ?? [], status?.command ?? []]) {
    const [path = ''] = locateFiles(words, { folder, cwd });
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
  const needs = uncontainerizedNodeKinds(system)
    .filter(({ env }) => env?.['PATH'] === undefined)
    .flatMap((kind) => {
      const { ready, status, prepare = [], started = [] } = kind;
      return [ready, status, ...[prepare, started].flat()].flatMap((probe) =>
        probe?.command ? requiredExecutables(locateFiles(probe.command, kind)) : [],
      );
    });
  const names = new Set(needs.map(({ name }) => name).filter((name) => !name.includes('{')));
  return [...names].map((name) => ({ name, isTool: true }));
}

/** Returns whether clients, actions or `started` use a value that `prepare` takes, which a copy of the data folders lacks. */
function usesPreparedValues({
  prepare = [],
  client,
  actions,
  membership,
  started,
  kinds = {},
}: NodeFields): boolean {
  const taken = [prepare].flat().flatMap(({ take = {} }) => Object.keys(take));
  return findPlaceholders(
    JSON.stringify([
      client,
      actions,
      membership,
      started,
      ...Object.values(kinds).map((kind) => kind.started),
    ]),
  ).some((name) => taken.includes(name));
}
