/**
 * The client of a system from `defineSystem`. It starts at a random node, and stays there until that node fails it. So clients
 * find a leader, and some of them remain with a leader that has been deposed.
 */
import type { Answer, Client, ClientEnv, Invocation, NodeId } from '../contract.ts';
import { completionType, isConditional, type Outcome } from '../programs/kit/outcome.ts';
import type { Response } from './responses.ts';

export function createClient(env: ClientEnv): Client {
  const { nodes } = env;
  let home = env.home ?? nodes[Math.floor(env.random('first node') * nodes.length)]!;
  const moveOn = (from: NodeId): NodeId => (home = nodes[(nodes.indexOf(from) + 1) % nodes.length]!);

  return {
    invoke(invocation, timeout, done) {
      const deadline = env.now() + timeout;

      const attempt = (node: NodeId, triesLeft: number): void =>
        env.request(node, requestOf(invocation), deadline - env.now(), (answer) => {
          const outcome = outcomeOf(answer);
          const hasFailed = outcome.kind === 'refused' || outcome.kind === 'error';
          if (hasFailed && invocation.node === undefined) moveOn(node);

          // Only a request that has had no effect may be sent again.
          if (outcome.kind === 'refused' && triesLeft > 0 && env.now() < deadline)
            return attempt(home, triesLeft - 1);
          const { kind: _, ...result } = outcome;
          done({ type: completionType(invocation, outcome, true), node, ...result });
        });

      if (invocation.node === undefined) attempt(home, nodes.length - 1);
      else attempt(invocation.node, 0);
    },
    close() {},
  };
}

function requestOf({
  f,
  key,
  value,
  local,
  requestId,
  keepsResult,
}: Invocation): Parameters<ClientEnv['request']>[1] {
  return {
    f,
    ...(key !== undefined && { key }),
    ...(value !== undefined && { value }),
    ...(local && { local }),
    ...(keepsResult && isConditional(f) && { keepsResult }),
    ...(requestId !== undefined && { requestId }),
  };
}

function outcomeOf(answer: Answer): Outcome {
  if (answer.kind === 'not-sent') return { kind: 'refused', error: 'not-sent' };
  if (answer.kind === 'no-answer') return { kind: 'error', error: answer.why };
  const { type, ...fields } = answer.body as Response;
  return { kind: type, ...fields } as Outcome;
}
