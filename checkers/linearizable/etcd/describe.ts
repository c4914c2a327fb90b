/** Describes etcd's requests and responses. `key=value@7` is a key that was last changed at revision 7. */
import type { EtcdRange, EtcdRequest, EtcdResponse, EtcdResult, EtcdStep } from '../../../history/etcd.ts';

const MAX_ENTRIES = 3;

export function describeExchange(request: EtcdRequest, response: EtcdResponse | undefined): string {
  return `${describeRequest(request)} → ${response === undefined ? describeUnknownOutcome(request) : describeResponse(request, response)}`;
}

function describeRequest({ f, value }: EtcdRequest): string {
  switch (f) {
    case 'etcd.range':
      return `${rangeText(value)}${value.revision === undefined ? '' : ` at revision ${value.revision}`}`;
    case 'etcd.txn': {
      const steps = (etcdSteps: readonly EtcdStep[]): string => etcdSteps.map(stepText).join(', ');
      if (value.if.length === 0) return steps(value.then);
      const conditions = value.if.map((one) =>
        'version' in one
          ? `${one.key} has version ${one.version}`
          : one.revision === 0
            ? `no ${one.key}`
            : `${one.key}@${one.revision}`,
      );
      return `if ${conditions.join(' and ')} then ${steps(value.then)}${value.else.length === 0 ? '' : ` else ${steps(value.else)}`}`;
    }
    case 'etcd.compact':
      return `compact ${value.revision}`;
    default:
      return `${f.slice('etcd.'.length)} lease ${value.lease}`;
  }
}

function describeResponse(
  request: EtcdRequest,
  { revision, failed, results, refused }: EtcdResponse,
): string {
  if (refused !== undefined) return refused === 'future' ? 'future revision' : 'already compacted';
  if (request.f === 'etcd.compact') return 'ok';
  const parts = [`revision ${revision}`];
  if (request.f === 'etcd.range') parts.push(...results.map(entriesText));
  if (request.f === 'etcd.txn') {
    if (request.value.if.length > 0) parts.push(failed ? 'condition false' : 'condition true');
    for (const [at, step] of request.value[failed ? 'else' : 'then'].entries()) {
      const result = results[at];
      if (result !== undefined && !('put' in step))
        parts.push('get' in step ? entriesText(result) : `deleted ${result.count}`);
    }
  }
  return parts.join(', ');
}

function describeUnknownOutcome({ f, value }: EtcdRequest): string {
  return f === 'etcd.txn' && value.revisions?.length === 1
    ? `unknown (revision ${value.revisions[0]}, if any)`
    : 'unknown';
}

function stepText(step: EtcdStep): string {
  if ('get' in step) return rangeText(step.get);
  if ('delete' in step) return `delete ${step.delete}`;
  return `put ${step.put}=${step.value}${step.lease === undefined ? '' : ` with lease ${step.lease}`}`;
}

function rangeText({ key, end, limit }: EtcdRange): string {
  const range = end === undefined ? `get ${key}` : `range ${JSON.stringify(key)} to ${JSON.stringify(end)}`;
  return limit === undefined ? range : `${range} limit ${limit}`;
}

function entriesText({ entries, count }: EtcdResult): string {
  const entryTexts = entries
    .slice(0, MAX_ENTRIES)
    .map(({ key, value, revision }) => `${key}=${value}@${revision}`);
  const total = count === entryTexts.length ? '' : ` of ${count} keys`;
  return `[${[...entryTexts, ...(entries.length > MAX_ENTRIES ? ['…'] : [])].join(', ')}]${total}`;
}
