/** The client's requests, for a bug report. */
import type { ProgramEnv } from '../../program.ts';
import { isRead } from '../kit/outcome.ts';
import { recordingClient } from '../kit/recording.ts';
import type { Transcript } from '../kit/transcript.ts';
import { EtcdAdapter, etcdOptionsOf } from './client.ts';
import { CLIENT_PORT } from './gateway.ts';

const EMPTY_STORE = '{"header":{}}';
/** Moves an addition that was recorded on an empty store to the revisions and numbers that were read. */
const ADD_TO_READ = `def number: . // "MA==" | @base64d | tonumber; INDEX(.kvs[]?; .key) as $read | $body
  | .compare[] |= (.modRevision = ($read[.key].mod_revision // "0"))
  | .success[].requestPut |= (.value = ((.value | number) + ($read[.key].value | number) | @base64))`;

export const transcript: Transcript<ProgramEnv> = {
  client(env, options) {
    const record = recordingClient(
      env,
      EMPTY_STORE,
      (http) => new EtcdAdapter(env, etcdOptionsOf(options), http),
    );
    return async (invocation) => {
      if (options['auth'] === true || ['stream', 'lease'].includes(invocation.object ?? '')) return undefined;

      const [first, second, ...others] = await record(invocation);
      if (first === undefined || others.length > 0) return undefined;
      // A write that has only read, such as `dequeue`, would go on in a store with data.
      if (second === undefined) return first.canTakeEffect || isRead(invocation) ? [first] : undefined;
      return !first.canTakeEffect && second.canTakeEffect
        ? [first, { ...second, bodyFilter: ADD_TO_READ }]
        : undefined;
    };
  },
  preparation: ({ nodes }, options) => [
    ...nodes.map((node) => ({
      node,
      call: { port: CLIENT_PORT, method: 'GET', path: '/health' },
      until: 'true',
    })),
    ...(options['auth'] === true
      ? [{ task: 'enable authentication, with a user who may read and write every key' }]
      : []),
  ],
};
