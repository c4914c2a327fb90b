/** Tests whether the accesses of a history are linearizable, which implies every guarantee of a session. */
import { checkOperations, register, set, type GivenOperation, type Model, type Value } from 'porcupine-ts';
import { elementsOf, type Access, type SessionHistory } from './history.ts';

/** Returns false if `timeout`, in ms, does not suffice. */
export function isLinearizable(history: SessionHistory, timeout: number): boolean {
  const { hasSets, initial, keys, successes } = history;
  const unanswered = [...keys.values()].flatMap(({ writes }) =>
    writes.filter(({ outcome }) => outcome === 'info'),
  );
  const operations = [...successes, ...unanswered].map((access) => operationOf(access, hasSets));

  const model = (hasSets ? set() : register(initial as Value)) as Model;
  return (
    checkOperations(model, operations, { timeout, longest: false, exhaustive: false }).verdict === 'valid'
  );
}

function operationOf(
  { f, key: { name: key }, read, written, outcome, start, end }: Access,
  hasSets: boolean,
): GivenOperation {
  if (written === undefined)
    return {
      input: { f: 'read', key },
      output: { value: hasSets ? elementsOf(read!) : read },
      call: start,
      return: end,
    };

  const input =
    f === 'cas' ? { f, key, value: [read, written] } : { f: hasSets ? 'add' : 'write', key, value: written };
  return { input, output: outcome === 'ok' ? { ok: true } : undefined, call: start, return: end };
}
