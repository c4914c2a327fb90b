/** Runs the steps of `prepare`, `started`, actions and changes of membership, and keeps the values that they take from answers. */
import { stripVTControlCharacters } from 'node:util';
import { CommandError } from '../../../../platform/text/failure-cause.ts';
import { elideMiddle } from '../../../../platform/text/text.ts';
import type { NodeId } from '../../../../systems/contract.ts';
import type { MembershipSteps, ProgramEnv, RunOn } from '../../../../systems/program.ts';
import { sleep } from '../../../../systems/programs/wire/within.ts';
import { lookup } from '../../fields/diagnostic.ts';
import { fieldsOfKind, type NodeFields } from '../extended-node.ts';
import type { NodeStep, PrepareStep } from '../fields/probe-fields.ts';
import { LoginRedirectError, probeAndMatch, ResponseError } from '../probes.ts';
import { templateVarsFor } from '../node-templates.ts';
import { findPlaceholders, type TemplateVars } from '../template-vars.ts';
import { takeValues } from './take.ts';

/** Timeout in ms of a step's request. Shorter than the time for which the nemesis waits for an action. */
const REQUEST_TIMEOUT_MS = 20_000;
/** A change of membership is tried on each node in turn, so one that is cut off must not take long. In ms. */
const MEMBERSHIP_TIMEOUT_MS = { request: 3000, command: 10_000 } as const;
const PREPARE_TIMEOUT_MS = 30_000;
const PREPARE_INTERVAL_MS = 250;
/** The number of different failures of one step that are shown while it is retried. */
const MAX_NOTICES = 3;
/** Limits that only a dump exceeds. The reason of an action is stored in the history. */
const MAX_REASON_LENGTH = { prepare: 20_000, action: 1000 } as const;

export class NodeSteps {
  readonly #fields: NodeFields;
  #shared: TemplateVars = {};
  /** The values that steps with `each`, or of a change of membership, took for one node. */
  readonly #byNode = new Map<NodeId, TemplateVars>();

  /** The number of steps of `prepare` that have succeeded. */
  #preparedCount = 0;

  constructor(fields: NodeFields) {
    this.#fields = fields;
  }

  /** The values that `prepare` took, apart from those of single nodes. */
  get preparedValues(): TemplateVars {
    return this.#shared;
  }

  async prepare(env: ProgramEnv, runOn: RunOn): Promise<void> {
    this.#shared = {};
    this.#byNode.clear();
    this.#preparedCount = 0;
    const steps = [this.#fields.prepare ?? []].flat();
    for (const [index, step] of steps.entries()) {
      await this.#prepareStep(
        steps.length > 1 ? `step ${index + 1} of \`prepare\`` : '`prepare`',
        step,
        env,
        runOn,
      );
      this.#preparedCount++;

      for (const node of nodesNamed('all', env))
        if (this.#countStepsBeforeStarted(node, env) === this.#preparedCount)
          await this.#retry('`started`', `on ${node}`, {}, env, () => this.started(env, node, runOn));
    }
  }

  /** A `GET` changes nothing, so it is there to wait for the cluster. If it fails now, the run shows whether the cluster serves. */
  async awaitPrepared(env: ProgramEnv, runOn: RunOn): Promise<void> {
    const steps = [this.#fields.prepare ?? []].flat();
    for (const step of steps.some(({ take }) => take !== undefined) ? [] : steps)
      if (step.http?.startsWith('GET '))
        await this.#prepareStep('`prepare`', step, env, runOn).catch(() => undefined);
  }

  async #prepareStep(name: string, step: PrepareStep, env: ProgramEnv, runOn: RunOn): Promise<void> {
    const receiver = step.on === undefined ? undefined : nodesNamed(step.on, env)[0]!;
    const nodes = step.each === undefined ? [receiver ?? env.nodes[0]!] : nodesNamed(step.each, env);
    for (const node of nodes) {
      const to = receiver ?? node;
      const { taken } = await this.#retry(
        name,
        node === to ? `on ${node}` : `for ${node} on ${to}`,
        step,
        env,
        () => this.#send(step, node, to, this.#valuesOf(node), env, runOn),
      );
      if (step.each === undefined) this.#shared = { ...this.#shared, ...taken };
      else this.#byNode.set(node, { ...this.#byNode.get(node), ...taken });
    }
  }

  /** Does nothing until `prepare` has taken the values that `started` uses, such as a key. `prepare` then calls it. */
  async started(env: ProgramEnv, node: NodeId, runOn: RunOn): Promise<void> {
    if (this.#preparedCount >= this.#countStepsBeforeStarted(node, env))
      await this.act(this.#startedStepsOf(node, env), env, node, runOn);
  }

  #startedStepsOf(node: NodeId, env: ProgramEnv): readonly NodeStep[] {
    return [fieldsOfKind(this.#fields, env.describe?.(node).kind).started ?? []].flat();
  }

  #countStepsBeforeStarted(node: NodeId, env: ProgramEnv): number {
    const used = findPlaceholders(JSON.stringify(this.#startedStepsOf(node, env)));
    const steps = [this.#fields.prepare ?? []].flat();
    return 1 + steps.findLastIndex(({ take = {} }) => used.some((name) => Object.hasOwn(take, name)));
  }

  /** Runs each step once for `node`, and returns the last answer. */
  async act(
    steps: readonly NodeStep[],
    env: ProgramEnv,
    node: NodeId,
    runOn: RunOn,
    given?: TemplateVars,
  ): Promise<string> {
    let values = { ...this.#valuesOf(node), ...given };
    let answer = '';
    for (const [index, step] of steps.entries()) {
      const receiver = step.on === undefined ? node : nodesNamed(step.on, env)[0]!;
      try {
        const { body, taken } = await this.#send(step, node, receiver, values, env, runOn);
        values = { ...values, ...taken };
        answer = step.http === undefined ? body.trim() : body;
      } catch (error) {
        const reason = elideMiddle(fullReason(error), MAX_REASON_LENGTH.action);
        throw new Error(steps.length > 1 ? `step ${index + 1}: ${reason}` : reason, { cause: error });
      }
    }
    return answer;
  }

  /** A phase resumes at the step that failed, because an earlier one may no longer work once the change is made. */
  membership(env: ProgramEnv, node: NodeId, runOn: RunOn): MembershipSteps {
    const runBriefly: RunOn = (on, command) =>
      runOn(on, { ...command, timeout: MEMBERSHIP_TIMEOUT_MS.command });
    const doneCounts = { remove: 0, add: 0, join: 0 };
    return async (phase, peer) => {
      for (const step of [this.#fields.membership?.[phase] ?? []].flat().slice(doneCounts[phase])) {
        const receiver =
          step.on === undefined ? peer : step.on === 'self' ? node : nodesNamed(step.on, env)[0]!;
        try {
          const values = this.#valuesOf(node);
          const { taken } = await this.#send(
            step,
            node,
            receiver,
            values,
            env,
            runBriefly,
            MEMBERSHIP_TIMEOUT_MS.request,
          );
          this.#byNode.set(node, { ...this.#byNode.get(node), ...taken });
        } catch (error) {
          throw new Error(elideMiddle(fullReason(error), MAX_REASON_LENGTH.action), { cause: error });
        }
        doneCounts[phase]++;
      }
    };
  }

  #valuesOf(node: NodeId): TemplateVars {
    return { ...this.#shared, ...this.#byNode.get(node) };
  }

  async #retry<T>(
    name: string,
    place: string,
    step: PrepareStep,
    env: ProgramEnv,
    attempt: () => Promise<T>,
  ): Promise<T> {
    const { within = PREPARE_TIMEOUT_MS } = step;
    const deadline = env.now() + within;
    const shown = new Set<string>();
    for (;;) {
      try {
        const result = await attempt();
        if (shown.size > 0) env.notify?.(`${name} has now succeeded ${place}`);
        return result;
      } catch (error) {
        const reason = elideMiddle(fullReason(error), MAX_REASON_LENGTH.prepare);
        // Other redirects may end, such as one to a page that says that the service is starting.
        if (error instanceof LoginRedirectError && step.within === undefined && takesCookies(step))
          throw new Error(`${name} did not succeed ${place}: ${reason}`, { cause: error });
        if (env.now() > deadline)
          throw new Error(`${name} did not succeed ${place} within ${within / 1000} s: ${reason}`, {
            cause: error,
          });
        // Reasons that differ only in a time or a request ID are the same.
        const kind = reason.replaceAll(/\w*\d\w*/g, (word) => (word.length === 3 ? word : ''));
        if (!shown.has(kind) && shown.size < MAX_NOTICES) {
          shown.add(kind);
          env.notify?.(`${name} failed ${place}, and is retried for up to ${within / 1000} s: ${reason}`);
        }
      }
      await sleep(PREPARE_INTERVAL_MS);
    }
  }

  /** The placeholders describe `subject`, and the request goes to `node`. */
  async #send(
    step: NodeStep,
    subject: NodeId,
    node: NodeId,
    values: TemplateVars,
    env: ProgramEnv,
    runOn: RunOn,
    timeout = REQUEST_TIMEOUT_MS,
  ): Promise<{ readonly body: string; readonly taken: TemplateVars }> {
    const templates = { ...fieldsOfKind(this.#fields, env.describe?.(node).kind), values };
    const target = { node, subject, env, runOn, templates, timeout };
    const answer = await probeAndMatch(step, target);
    const vars = templateVarsFor(env.describe?.(subject), templates);
    return { body: answer.body, taken: takeValues(step.take, answer, vars) };
  }
}

const takesCookies = ({ take = {} }: NodeStep): boolean =>
  Object.values(take).some((selector) => selector.startsWith('cookies'));

/** Returns the nodes that `all`, a kind or a node's name stands for. */
function nodesNamed(name: string, env: ProgramEnv): readonly NodeId[] {
  // During `prepare`, `env.nodes` has only the nodes that clients talk to.
  if (name === 'all') return env.describe?.(env.nodes[0]!).nodes ?? env.nodes;
  return lookup(env.kinds ?? {}, name) ?? [name];
}

/** Returns an error as one line, with the whole response or output and without color codes. */
function fullReason(error: unknown): string {
  const text =
    error instanceof ResponseError || error instanceof CommandError
      ? error.fullMessage
      : error instanceof Error
        ? error.message
        : String(error);
  return stripVTControlCharacters(text).trim().replaceAll(/\s+/g, ' ');
}
