/** Equivalent ways to send a request to etcd. Each way takes a different path through the server. */
import type { Json } from '../../contract.ts';
import { toBase64, fieldOf, revisionOf, type Request } from './requests.ts';

export type SendRequest = (request: Request) => Promise<Json>;

/** Sends a request, and resolves with the response that the plain request would have had. */
type RequestForm = (request: Request, send: SendRequest, random: () => number) => Promise<Json>;

const RANGE = '/v3/kv/range';
const PUT = '/v3/kv/put';
const DELETE = '/v3/kv/deleterange';
const TXN = '/v3/kv/txn';
const LEASE_GRANT_PATH = '/v3/lease/grant';

/** The form in which a new watch also asks for a progress notice. Only streams use it. */
export const PROGRESS_REQUEST = 'progress-request';

/** By path: the fields of a transaction's step and of its response. */
const STEP_FIELDS_BY_PATH: { readonly [path: string]: readonly [request: string, response: string] } = {
  [RANGE]: ['requestRange', 'response_range'],
  [PUT]: ['requestPut', 'response_put'],
  [DELETE]: ['requestDeleteRange', 'response_delete_range'],
  [TXN]: ['requestTxn', 'response_txn'],
};

/** A comparison that is always false, because no version is negative. */
const ALWAYS_FALSE = { key: toBase64('never'), target: 'VERSION', result: 'LESS', version: 0 };
/** The time to live of a lease that outlasts every run, in seconds. */
const LONG_TTL_SECONDS = 30 * 86_400;

const addBodyFields = ({ path, body }: Request, fields: { readonly [name: string]: Json }): Request => ({
  path,
  body: { ...(body as object), ...fields },
});

/** Wraps a key-value request in a transaction, followed by the steps in `others`. */
function wrapInTransaction(branch: 'success' | 'failure', others: readonly Json[] = []): RequestForm {
  return async ({ path, body }, send) => {
    if (!Object.hasOwn(STEP_FIELDS_BY_PATH, path)) return send({ path, body });
    const [step, result] = STEP_FIELDS_BY_PATH[path]!;
    const compare = branch === 'success' ? [] : [ALWAYS_FALSE];
    const response = await send({ path: TXN, body: { compare, [branch]: [{ [step]: body }, ...others] } });
    const inner = fieldOf((fieldOf(response, 'responses') as readonly Json[] | null)?.[0], result);
    if (inner === null) throw new Error(`the transaction did not run its ${branch} branch`);
    return { ...(inner as object), header: fieldOf(response, 'header') };
  };
}

const REQUEST_FORMS: { readonly [name: string]: RequestForm } = {
  plain: (request, send) => send(request),
  transaction: wrapInTransaction('success'),
  'else-branch': wrapInTransaction('failure'),
  // Reading revision 1 fails once it is compacted, and every member must then reject the whole transaction.
  'beside-history': wrapInTransaction('success', [{ requestRange: { key: toBase64('never'), revision: 1 } }]),
  'previous-value': (request, send) =>
    send([PUT, DELETE].includes(request.path) ? addBodyFields(request, { prev_kv: true }) : request),
  interval(request, send) {
    const { path, body } = request;
    if (![RANGE, DELETE].includes(path) || fieldOf(body, 'range_end') !== null) return send(request);
    const end = Buffer.concat([Buffer.from(String(fieldOf(body, 'key')), 'base64'), Buffer.of(0)]);
    return send(addBodyFields(request, { range_end: end.toString('base64') }));
  },
  async 'past-revision'(request, send) {
    if (request.path !== RANGE) return send(request);
    const revision = revisionOf(await send(addBodyFields(request, { count_only: true })));
    return send(addBodyFields(request, { revision, serializable: true }));
  },
  async leased(request, send) {
    if (request.path !== PUT) return send(request);
    const lease = fieldOf(await send({ path: LEASE_GRANT_PATH, body: { TTL: LONG_TTL_SECONDS } }), 'ID');
    return send(addBodyFields(request, { lease }));
  },
  // Lease IDs are signed, so half of the random IDs are negative.
  'chosen-lease': (request, send, random) =>
    send(
      request.path === LEASE_GRANT_PATH
        ? addBodyFields(request, { ID: String(Math.round((random() - 0.5) * 2 ** 52)) })
        : request,
    ),
  [PROGRESS_REQUEST]: (request, send) => send(request),
};

export const FORM_NAMES = Object.keys(REQUEST_FORMS);
/** The forms that never make a request fail. */
export const NON_FAILING_FORMS = FORM_NAMES.filter((name) => name !== 'beside-history');

/** Parses the option `requests`. */
export function formNames(option: string): readonly string[] {
  return option === 'all' ? FORM_NAMES : option.split(',').map((name) => name.trim());
}

/** Sends the plain request if the form does not apply to it. */
export function sendRequestVariant(
  form: string,
  request: Request,
  send: SendRequest,
  random: () => number,
): Promise<Json> {
  return REQUEST_FORMS[form]!(request, send, random);
}
