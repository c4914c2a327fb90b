/** The client for `protocol: labrpc`. It passes each operation to a clerk in the clerks' process. */
import { CAS_MISMATCH_ERROR } from '../../../../history/op.ts';
import type {
  Answer,
  Client,
  ClientEnv,
  Completion,
  Invocation,
  Json,
} from '../../../../systems/contract.ts';
import { CLERKS_PROCESS } from '../../../hosts/stdio/labrpc.ts';
import type { MessageBody } from '../../../hosts/stdio/message.ts';

export const CLERK_OPERATIONS = ['get', 'put', 'append', 'cas'];

export function clerkClient(env: ClientEnv): Client {
  return {
    invoke: (invocation, timeout, done) =>
      env.request(CLERKS_PROCESS, buildRequestBody(invocation), timeout, (answer) =>
        done(answerToCompletion(invocation, answer)),
      ),
    close() {
      // Nothing to close: the client's name is never reused, so late responses are dropped.
    },
  };
}

function buildRequestBody({ f: type, key = '', value = null }: Invocation): MessageBody {
  if (type === 'get') return { type, key };
  if (type !== 'cas') return { type, key, value };
  const [from = null, to = null] = value as readonly Json[];
  return { type, key, from, value: to };
}

function answerToCompletion({ f }: Invocation, answer: Answer): Completion {
  // A read changes nothing, so a read that timed out can be recorded as `fail`.
  if (answer.kind !== 'reply') return { type: f === 'get' ? 'fail' : 'info', error: 'timeout' };
  const { outcome, value = null, server } = answer.body as MessageBody;
  const node = typeof server === 'string' ? { node: server } : {};
  if (outcome === 'ok') return { type: 'ok', ...node, ...(f === 'get' && { value }) };
  if (outcome === 'mismatch') return { type: 'fail', ...node, error: CAS_MISMATCH_ERROR };
  return { type: 'info', ...node, error: 'the clerk does not know the outcome' };
}
