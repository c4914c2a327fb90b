/** Writes a Bash script that starts a run's servers and repeats its steps with ordinary tools. */
import { displayedStartTime, type Fault } from '../../../checkers/run/faults.ts';
import { formatNsAsSeconds } from '../../../checkers/wording.ts';
import { getOwnProperty, isList } from '../../../history/json.ts';
import type { Json } from '../../../history/op.ts';
import { printableLine } from '../../../platform/text/printable.ts';
import type { SystemTraits } from '../../../systems/contract.ts';
import { isProgram } from '../../../systems/program.ts';
import type { Call } from '../../../systems/programs/kit/transcript.ts';
import { isSqlSystem } from '../../../systems/programs/sql/system.ts';
import { kindsBefore } from '../../hosts/programs/nodes/start-order.ts';
import type { Plan } from '../../plan/index.ts';
import { planTopology } from '../../plan/node-names.ts';
import { fieldsOfKind, type NodeFields } from '../../plan/system/extended-node.ts';
import { hasImages } from '../../plan/system/fields/container-fields.ts';
import type { NodeStep } from '../../plan/system/fields/probe-fields.ts';
import { FRESH_NAME } from '../../run/plan/races/curl-script.ts';
import { ShellTemplates, UnsupportedInScript } from '../../run/plan/races/shell-templates.ts';
import type { Secrets } from '../../secrets/secrets.ts';
import type { OpStatements } from '../../store/statements.ts';
import { operationText } from '../report/excerpt.ts';
import { BuiltInClient } from './built-in-client.ts';
import { Cluster } from './cluster.ts';
import { isInterleaved, nodeOf, overlap, type Course, type Operation } from './course.ts';
import { faultCommands, losesPower, lostData, targetsOf } from './faults.ts';
import { scriptNameOf, sourceOfStep, type OperatorScript } from './operator-scripts.ts';
import { CURL_OPTIONS, Requests, retried, SEND } from './requests.ts';

/** A command takes about this long, so shorter pauses are left out. In ns. */
const MIN_PAUSE = 50e6;
const RANDOM_VALUE = "$(od -An -N16 -tx1 /dev/urandom | tr -d ' \\n')";
export const RACE_FILE = 'race.sh';

export interface ScriptSources {
  readonly plan: Plan;
  readonly system: SystemTraits;
  readonly version: string | undefined;
  readonly secrets: Secrets;
  readonly course: Course;
  readonly operatorScripts: readonly OperatorScript[];
  readonly statements: readonly OpStatements[];
  /** Set if a script of the run shows the finding, once the servers run. */
  readonly ownScript: 'race' | 'sql' | undefined;
}

export interface Script {
  readonly lines: readonly string[];
  readonly startsServers: boolean;
  readonly neededFiles: readonly string[];
  readonly variables: readonly string[];
  /** The number of steps that are only described. */
  readonly manualSteps: number;
}

/** Times are in ns. */
interface Step {
  readonly from: number;
  readonly until: number;
  readonly index: number;
  readonly lines: readonly string[];
}

export function describeOperation(operation: Operation): string {
  const { invocation, completion } = operation;
  const node = nodeOf(operation);
  // The result of a transaction repeats its steps.
  const text =
    invocation.f === 'txn' && completion?.type === 'ok' && isList(completion.value)
      ? `commit of ${completion.value.map(describeStep).join(', ')}`
      : operationText(invocation, completion);
  return node === undefined ? text : `${text} on ${node}`;
}

function describeStep(step: Json): string {
  const [f, key, value = null] = isList(step) ? step : [];
  if (typeof f !== 'string' || typeof key === 'object') return JSON.stringify(step);
  return f === 'r' ? `read ${key} → ${JSON.stringify(value)}` : `${f} ${key} ${JSON.stringify(value)}`;
}

export const describeFault = ({ name, description = '' }: Fault): string =>
  name === 'do' ? description : `${name} ${description}`.trim();

export class ScriptWriter {
  readonly #sources: ScriptSources;
  readonly #fields: NodeFields | undefined;
  readonly #templates: ShellTemplates;
  readonly #cluster: Cluster | undefined;
  readonly #requests: Requests;
  readonly #builtIn: BuiltInClient;
  readonly #clientNode: string;
  #manualSteps = 0;

  constructor(sources: ScriptSources) {
    const { plan, system, version, secrets, ownScript } = sources;
    const fields: NodeFields | undefined = plan.system.described ?? plan.system.extension;
    this.#sources = sources;
    this.#fields = fields;
    this.#templates = new ShellTemplates(
      takenNames([fields, plan.workload]),
      [],
      secrets,
      ownScript === 'race' ? 'RACE' : 'SECRET',
    );
    const startsServers = isProgram(system) && fields?.at === undefined && !hasImages(fields ?? {});
    this.#cluster = startsServers ? new Cluster(plan, system, version, this.#templates, secrets) : undefined;
    this.#requests = new Requests(plan, system, this.#cluster, this.#templates);
    this.#builtIn = new BuiltInClient(plan, system, version, this.#cluster);
    this.#clientNode = planTopology(plan).clientNodes[0]!;
  }

  async write(): Promise<Script> {
    const cluster = this.#cluster;
    const { plan, course } = this.#sources;
    const withDisk = [...new Set(course.faults.filter(losesPower).flatMap(targetsOf))].filter((node) =>
      cluster?.topology.nodes.includes(node),
    );
    const body = [
      ...(cluster ? await this.#startLines(cluster, withDisk) : []),
      ...(await this.#prepareLines()),
      ...(plan.unsyncedStartup === true ? [] : withDisk.map((node) => `sync -f /run/${node}`)),
      '',
      '# The steps. Each prints what happened in the recorded run, and then what happens now.',
      ...(await this.#stepLines()),
      ...(cluster ? ['', "echo; echo '== The last lines of the logs'; tail -v -n 5 /run/*.log"] : []),
    ];
    const configuration = cluster?.configurationLines() ?? [];
    const variables = [...this.#templates.required];
    return {
      lines: [
        '#!/bin/bash',
        ...(cluster?.machineLines(withDisk) ?? ['work=$(mktemp -d)']),
        ...variables.map(([name, about]) =>
          // A server that the script starts accepts any password that it is given.
          cluster && !name.includes('_LOGIN_')
            ? `export ${name}=\${${name}:-${RANDOM_VALUE}}`
            : `: "\${${name}:?set it to ${about}}"`,
        ),
        ...(body.some((line) => line.includes('${options[@]}')) ? [CURL_OPTIONS] : []),
        ...(body.some((line) => line.startsWith('send ')) ? [SEND] : []),
        ...this.#templates.functions,
        ...configuration,
        ...body,
      ],
      startsServers: cluster !== undefined,
      neededFiles: [...(cluster?.neededFiles ?? [])],
      variables: variables.map(([name]) => name),
      manualSteps: this.#manualSteps,
    };
  }

  /** A kind starts once those that it needs are ready. */
  async #startLines(cluster: Cluster, withDisk: readonly string[]): Promise<readonly string[]> {
    const { system } = this.#sources;
    const depthOf = (node: string): number =>
      isProgram(system) ? kindsBefore(cluster.describe(node).kind ?? '', system.program).size : 0;
    const lines: string[] = [];
    for (const [, nodes] of Map.groupBy(
      cluster.topology.nodes.toSorted((a, b) => depthOf(a) - depthOf(b)),
      depthOf,
    )) {
      for (const node of nodes) {
        const description = cluster.describe(node);
        const program = cluster.programOf(node);
        lines.push('', `# Node ${node}`, ...(await cluster.nodeLines(node)));
        if (program.migrate && description.kinds?.[description.kind!]?.[0] === node)
          lines.push(cluster.commandLine(node, program.migrate(description)));
        if (withDisk.includes(node)) lines.push(`sync -f /run/${node}`);
        lines.push(`start_${node}`, ...(program.inTurn === true ? this.#readyLines(node) : []));
      }
      lines.push('', '# Wait for the servers.', ...nodes.flatMap((node) => this.#readyLines(node)));
    }
    return lines;
  }

  #readyLines(node: string): readonly string[] {
    const { system } = this.#sources;
    const cluster = this.#cluster!;
    const {
      ready,
      status,
      client,
      started = [],
    }: Partial<NodeFields> = this.#fields ? fieldsOfKind(this.#fields, cluster.describe(node).kind) : {};
    const probe = [ready, status && { ...status, match: undefined }].find(
      (one) => (one?.http ?? one?.command ?? one?.port) !== undefined,
    );
    const { ports = [], kinds } = isProgram(system) ? system.program : {};
    const port = client?.http ?? ports[0];
    // The ports of a program do not say which kind has which.
    const isListening = (known: number): string =>
      kinds && client?.http === undefined
        ? `on ${node} ss -Hltn | grep -q .`
        : this.#requests.portCheck(node, known);
    return [
      ...(ready?.log === undefined
        ? []
        : [retried(`grep -qP ${this.#templates.literal(ready.log)} /run/${node}.log`)]),
      ...(probe
        ? this.#orByHand(`wait until ${node} is ready`, () =>
            this.#requests.step(probe, node, node, true).map((line) => `${line} >/dev/null 2>&1`),
          )
        : [port === undefined ? 'sleep 5' : retried(isListening(port))]),
      ...[started].flat().flatMap((step) => this.#planStep(step, node, true)),
    ];
  }

  async #prepareLines(): Promise<readonly string[]> {
    const { plan, system, ownScript } = this.#sources;
    const { nodes } = planTopology(plan);
    const steps = [this.#fields?.prepare ?? []]
      .flat()
      .flatMap((step) =>
        (step.each === undefined
          ? this.#nodesNamed(step.on ?? this.#clientNode).slice(0, 1)
          : this.#nodesNamed(step.each)
        ).flatMap((node) => this.#planStep(step, node, true)),
      );
    const schema = ownScript === 'sql' ? [] : await this.#requests.schema();
    const base = isSqlSystem(system) ? system.sql.server : system;
    const preparation = this.#builtIn.preparation();
    const formsInCode =
      preparation === undefined &&
      plan.system.described === undefined &&
      nodes.length > 1 &&
      'program' in base &&
      (base.program.prepare ?? base.program.settle) !== undefined;
    const lines = [
      ...(formsInCode && this.#cluster
        ? this.#byHand(`join ${nodes.join(', ')} into one cluster, if their commands have not done so`)
        : []),
      ...(preparation ?? []).flatMap((step) =>
        'task' in step ? this.#byHand(step.task) : this.#requests.preparation(step),
      ),
      ...steps,
      ...(schema.length > 0
        ? [
            retried(this.#requests.sql(['select 1'], this.#clientNode) + ' >/dev/null 2>&1'),
            this.#requests.sql(schema, this.#clientNode),
          ]
        : []),
    ];
    return lines.length === 0 ? [] : ['', '# Prepare the system.', ...lines];
  }

  async #stepLines(): Promise<readonly string[]> {
    const { plan, course, ownScript } = this.#sources;
    if (ownScript === 'sql') return ["read -rp 'Send the statements in the order given, then press Enter. '"];
    if (ownScript === 'race') {
      const { prefix, host } = this.#requests.route(this.#clientNode);
      return [
        ...takenNames(this.#fields?.prepare).map(
          (name) => `export RACE_${name.toUpperCase()}=$(jq -r . <<<"$v_${name}")`,
        ),
        `${prefix}sh "$PWD/${RACE_FILE}" http://${host}:${this.#fields?.client?.http}`,
      ];
    }
    if (plan.workload.requests !== undefined) return this.#listLines(plan.workload.requests);

    const calls = await this.#builtIn.callsOf(course.operations);
    const steps = [
      ...course.operations.flatMap(
        (one) => this.#statementSteps(one) ?? this.#operationStep(one, calls.get(one)),
      ),
      ...course.faults.flatMap((one) => this.#faultSteps(one)),
    ]
      .filter(({ from }) => from <= course.end)
      .sort((a, b) => (isInterleaved(course.proof) ? a.from - b.from : 0) || a.index - b.index);
    let time = steps[0]?.from ?? 0;
    return steps
      .flatMap(({ from, until, lines }, at) => {
        const pause = from - time;
        const overlaps = until - (steps[at + 1]?.from ?? until) >= MIN_PAUSE;
        time = Math.max(time, overlaps ? from : until);
        return [
          ...(pause >= MIN_PAUSE ? [`sleep ${(pause / 1e9).toFixed(2)}`] : []),
          ...(overlaps ? ['{', ...lines, '} &'] : lines),
        ];
      })
      .concat('wait');
  }

  /** The faults of a list interrupt a request, which no pause can time. */
  #listLines(listed: NonNullable<Plan['workload']['requests']>): readonly string[] {
    const fault = this.#sources.course.faults.at(-1);
    const commands = fault && this.#cluster && faultCommands(fault, this.#cluster);
    return [
      `fresh=${FRESH_NAME}`,
      ...(fault
        ? [
            ...this.#byHand(`interrupt a request as the report describes: ${describeFault(fault)}`),
            ...[...(commands?.start ?? []), ...(commands?.stop ?? [])].map((line) => `# ${line}`),
          ]
        : []),
      ...requestsIn(listed).flatMap((request) => [
        this.#say(request.do),
        ...this.#orByHand('send this request', () => this.#requests.clientRequest(request, this.#clientNode)),
      ]),
    ];
  }

  #operationStep(operation: Operation, calls: readonly Call[] | undefined): Step {
    const { invocation, completion = invocation } = operation;
    const node = nodeOf(operation) ?? this.#clientNode;
    const sent = this.#sources.statements.find(({ op }) => op === invocation.index);
    const isWrong = operation === this.#sources.course.proof[0];
    const lines = this.#orByHand('send this request', () => {
      if (!planTopology(this.#sources.plan).nodes.includes(node)) throw new UnsupportedInScript();
      if (calls !== undefined) return this.#requests.calls(calls, node);
      return sent === undefined
        ? this.#requests.operation(operation, node)
        : [this.#requests.sql([...sent.session, ...sent.statements.map(({ text }) => text)], node)];
    });
    return {
      from: invocation.time,
      until: completion.time,
      index: invocation.index,
      lines: [this.#titleOf(operation), ...(isWrong ? ["echo 'The answer this time:'"] : []), ...lines],
    };
  }

  /** Returns a step for each statement of a transaction that overlaps another, if the proof depends on such an order. */
  #statementSteps(operation: Operation): readonly Step[] | undefined {
    const { course, statements, plan } = this.#sources;
    const { index } = operation.invocation;
    const node = nodeOf(operation) ?? this.#clientNode;
    const sent = statements.find(({ op }) => op === index);
    if (sent === undefined || !isInterleaved(course.proof) || !planTopology(plan).nodes.includes(node))
      return undefined;
    if (!course.operations.some((other) => overlap(operation, other))) return undefined;

    const name = `op${index}`;
    const send = (text: string): string => `send ${name} ${this.#templates.literal(text)}`;
    const opening = [
      this.#titleOf(operation),
      this.#requests.openSession(name, node),
      ...sent.session.map(send),
    ];
    return sent.statements.map(({ text, sent: ms }, at, all) => {
      const time = Math.min(ms * 1e6, course.end);
      const closing = at === all.length - 1 ? [`exec {${name}}>&-`] : [];
      return {
        from: time,
        until: time,
        index,
        lines: [...(at === 0 ? opening : []), send(text), ...closing],
      };
    });
  }

  #titleOf(operation: Operation): string {
    const { time, index } = operation.invocation;
    const mark = operation === this.#sources.course.proof[0] ? '   <-- wrong in the recorded run' : '';
    return this.#say(`${formatNsAsSeconds(time)}, op ${index}: ${describeOperation(operation)}${mark}`);
  }

  #faultSteps(fault: Fault): readonly Step[] {
    const { name, index, stopInvocation, endTime, parameters } = fault;
    const step = (time: number, at: number, lines: readonly string[]): Step => ({
      from: time,
      until: time,
      index: at,
      lines,
    });
    const start = name === 'do' ? fault.from : displayedStartTime(fault);
    const moment = getOwnProperty(parameters, 'on');
    const title = [
      describeFault(fault),
      ...(moment === undefined ? [] : [`at the moment ${JSON.stringify(moment)}`]),
      ...lostData(fault),
    ].join('; ');
    // A fault takes a moment to set up. Requests of that moment follow it here, and may meet it this time.
    const isOvertaken = this.#sources.course.operations.some(
      ({ invocation }) => invocation.index > index && invocation.time < start,
    );
    const times = isOvertaken ? [fault.from, start] : [start];
    const said = this.#say(
      `${times.map((time) => formatNsAsSeconds(time)).join(' to ')}: ${isOvertaken ? 'setting up ' : ''}${title}`,
    );
    if (name === 'do') return [step(start, index, [said, ...this.#actionLines(fault)])];

    const script = this.#scriptNamed(name === 'procedure' ? fault.description : undefined);
    if (script) return [step(fault.from, index, [said, ...this.#byHand(`run ${script.invocation}`)])];

    const commands = this.#cluster && faultCommands(fault, this.#cluster);
    const first = step(fault.from, index, [
      said,
      ...(commands?.start ?? this.#byHand(`cause this fault: ${JSON.stringify(parameters)}`)),
    ]);
    if (stopInvocation === undefined || commands?.stop.length === 0) return [first];

    const { time } = stopInvocation;
    const ending = commands?.restarted
      ? `start ${commands.restarted.join(' ')} again`
      : `end of ${describeFault(fault)}`;
    const hasPrepared = this.#sources.statements.some(({ statements }) =>
      statements.some(({ text }) => /^(xa |prepare transaction)/.test(text)),
    );
    const ready = (commands?.restarted ?? []).flatMap((node) => [
      ...this.#readyLines(node),
      ...(hasPrepared ? this.#requests.rollBackPrepared(node) : []),
    ]);
    return [
      first,
      step(time, stopInvocation.index, [
        this.#say(`${formatNsAsSeconds(time)}: ${ending}`),
        ...(commands?.stop ?? []),
        ...ready,
      ]),
    ].map((one, at) =>
      at === 1 && ready.length > 0
        ? { ...one, until: Math.min(endTime ?? time, this.#nextStartAfter(time)) }
        : one,
    );
  }

  /** A restart is awaited before the next step, whenever that came. */
  #nextStartAfter(time: number): number {
    const { operations, faults } = this.#sources.course;
    const starts = [
      ...operations.map(({ invocation }) => invocation.time),
      ...faults.flatMap(({ from, stopInvocation }) => [from, stopInvocation?.time ?? 0]),
    ];
    return Math.min(...starts.filter((start) => start > time));
  }

  #scriptNamed(name: string | undefined): OperatorScript | undefined {
    return this.#sources.operatorScripts.find((one) => one.name === name);
  }

  #actionLines(fault: Fault): readonly string[] {
    const script = this.#scriptNamed(scriptNameOf(fault));
    if (script) {
      const source = sourceOfStep(fault, script) ?? describeFault(fault);
      return [`: # ${script.name} runs: ${printableLine(this.#sources.secrets.hide(source))}`];
    }

    const { system } = this.#sources;
    const name = fault.description?.split(' ', 1)[0] ?? '';
    const steps = Object.entries(this.#fields?.actions ?? {}).find(([one]) => one === name)?.[1];
    const { about, command } = (isProgram(system) ? system.program.actions?.[name] : undefined) ?? {};
    const nodes = targetsOf(fault).filter((node) => this.#cluster?.topology.nodes.includes(node));
    if (steps === undefined && command !== undefined && nodes.length > 0)
      return nodes.map((node) => this.#cluster!.commandLine(node, command));
    if (steps === undefined || nodes.length === 0) return this.#byHand(about ?? name);
    return nodes.flatMap((node) =>
      [steps]
        .flat()
        .flatMap((step) =>
          step.sql === undefined ? this.#planStep(step, node, false) : this.#byHand(about ?? name),
        ),
    );
  }

  #planStep(step: NodeStep, subject: string, isRetried: boolean): readonly string[] {
    const node = step.on === undefined ? subject : this.#nodesNamed(step.on)[0]!;
    return this.#orByHand(`on ${node}, ${step.http ?? step.send ?? step.command?.join(' ')}`, () =>
      this.#requests.step(step, subject, node, isRetried),
    );
  }

  #nodesNamed(name: string): readonly string[] {
    const { nodes, kinds } = planTopology(this.#sources.plan);
    return name === 'all' ? nodes : Object.hasOwn(kinds, name) ? kinds[name]! : [name];
  }

  #say(text: string): string {
    return `echo; echo ${this.#templates.literal(`== ${printableLine(text)}`)}`;
  }

  #byHand(task: string): readonly string[] {
    this.#manualSteps++;
    return [`: # BY HAND: ${printableLine(this.#sources.secrets.hide(task))}`];
  }

  #orByHand(task: string, lines: () => readonly string[]): readonly string[] {
    try {
      return lines();
    } catch (error) {
      if (error instanceof UnsupportedInScript) return this.#byHand(task);
      throw error;
    }
  }
}

/** Returns the names that the steps below `value` take from replies. */
function takenNames(value: unknown): readonly string[] {
  if (typeof value !== 'object' || value === null) return [];
  return Object.entries(value).flatMap(([name, inner]) =>
    name === 'take' ? Object.keys(Object(inner) as object) : takenNames(inner),
  );
}

type Listed = Parameters<Requests['clientRequest']>[0];

function requestsIn(value: unknown): readonly Listed[] {
  if (typeof value !== 'object' || value === null) return [];
  return 'do' in value ? [value as Listed] : Object.values(value).flatMap(requestsIn);
}
