/** The wire format of client requests and responses, shared by the client and the coordinator. */
import type { Json, Message } from '../contract.ts';
import { isObject } from '../../history/json.ts';
import type { Counters } from './jobs/job.ts';
import { parseSpec, type JobSpec } from './jobs/spec.ts';

export type Request =
  | { readonly f: 'run'; readonly key: string; readonly spec: JobSpec }
  | { readonly f: 'output'; readonly key: string };

/** One published partition of the output. */
export type OutputPartition = {
  readonly partition: number;
  readonly length: number;
  readonly crc: number;
  /** Omitted for `run`, and if the output is larger than `inlineOutput`. */
  readonly text?: string;
};

/**
 * The result of a job, returned by `run` and `output`, with `parts` sorted by partition. `output` returns null instead
 * if the job does not exist.
 */
export type Result =
  | { readonly parts: readonly OutputPartition[]; readonly counters: Counters }
  | { readonly failed: string };

export type Response =
  | { readonly ok: Json }
  /** The request was rejected and will never take effect. */
  | { readonly refused: 'bad-request' | 'job-differs' | 'too-many-jobs'; readonly why: string }
  /** The request had no effect and can be retried. */
  | { readonly refused: 'starting' }
  | { readonly refused: 'not-coordinator' };

const MAX_KEY_LENGTH = 200;

/** Parses a request, or returns an error message. */
export function parseRequest(body: Message, module: string): Request | string {
  if (!isObject(body)) return 'a request is an object';
  const { f, key, value } = body;
  if (typeof key !== 'string' || key.length === 0 || key.length > MAX_KEY_LENGTH)
    return `the id of a job has 1 to ${MAX_KEY_LENGTH} characters`;
  if (f === 'output') return { f, key };
  if (f !== 'run') return 'no such operation';
  const spec = parseSpec(value, module);
  return typeof spec === 'string' ? spec : { f, key, spec };
}

/** Parses the coordinator's response. Returns undefined if it is malformed. */
export function parseResponse(body: Message): Response | undefined {
  if (!isObject(body)) return undefined;
  if (body.ok !== undefined) return { ok: body.ok };
  const { refused, why } = body;
  switch (refused) {
    case 'bad-request':
    case 'job-differs':
    case 'too-many-jobs':
      return { refused, why: String(why) };
    case 'starting':
    case 'not-coordinator':
      return { refused };
    default:
      return undefined;
  }
}
