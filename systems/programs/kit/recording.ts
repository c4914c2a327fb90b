/** Runs an HTTP client without a server, to learn its requests. */
import type { ClientEnv, Invocation } from '../../contract.ts';
import { Attempt } from './attempt.ts';
import type { Adapter } from './client.ts';
import type { RequestSender } from './http.ts';
import type { HttpCall } from './transcript.ts';

type RecordedCall = HttpCall & { readonly canTakeEffect: boolean };

/** Every request gets the answer `body`. The client need not accept it. */
export function recordingClient(
  env: ClientEnv,
  body: string,
  createAdapter: (sender: RequestSender) => Adapter,
): (invocation: Invocation) => Promise<readonly RecordedCall[]> {
  const calls: RecordedCall[] = [];
  const adapter = createAdapter({
    async send({ port }, message, _, canTakeEffect = true) {
      calls.push({ ...message, port, canTakeEffect });
      return { status: 200, body };
    },
    close() {},
  });
  return async (invocation) => {
    await adapter.invoke(invocation, new Attempt(env, invocation.node, Infinity)).catch(() => undefined);
    return calls.splice(0);
  };
}
