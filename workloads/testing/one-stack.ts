/** A single-node in-memory stack. Its operation names are nonstandard, so it needs a custom workload. */
import type { Completion, Invocation, Json, Message, System } from '../../systems/contract.ts';

export const system: System = {
  name: 'one-stack',
  about: 'a stack in the memory of one node',
  roles: ['server'],
  leaderRole: 'server',
  nodes: { default: 1, min: 1, max: 1 },
  operations: ['put', 'take'],
  bugs: { 'oldest-first': 'gives the oldest element' },
  options: {},
  createNode(env, { bugs }) {
    const stacks = new Map<string, Json[]>();
    const answer = ({ f, key = '', value = null }: Invocation): Completion => {
      const stack = stacks.getOrInsert(key, []);
      if (f === 'put') {
        stack.push(value);
        return { type: 'ok' };
      }
      const poppedValue = bugs.includes('oldest-first') ? stack.shift() : stack.pop();
      return poppedValue === undefined ? { type: 'ok' } : { type: 'ok', value: poppedValue };
    };
    return {
      onStart: () => {},
      onMessage: () => {},
      onDisk: () => {},
      onTimer: () => {},
      onRequest: (request, body: Message) =>
        env.reply(request, answer(body as unknown as Invocation) as unknown as Json),
      status: () => ({ role: 'server', term: 1, leader: env.id, logEnd: 0, commit: 0, applied: 0 }),
    };
  },
  createClient: (env) => ({
    invoke(invocation, timeout, done) {
      env.request(env.nodes[0]!, { ...invocation }, timeout, (answer) => {
        if (answer.kind === 'reply') done(answer.body as unknown as Completion);
        else if (answer.kind === 'not-sent') done({ type: 'fail', error: 'not-sent' });
        else done({ type: 'info', error: answer.why });
      });
    },
    close: () => {},
  }),
};
