import { expect, test } from 'vitest';
import { LabRpc, longestDelay } from './labrpc.ts';
import { Network } from './network.ts';
import { PERFECT_NETWORK } from './settings.ts';

/** Creates the RPC layer with a random source that always returns 1, so every delay is the longest. */
function setUp(): { readonly lab: LabRpc; readonly failures: string[] } {
  const failures: string[] = [];
  const lab = new LabRpc(
    () => 1,
    ({ dest, body }, delay) => failures.push(`${dest} ${JSON.stringify(body['in_reply_to'])} after ${delay}`),
  );
  return { lab, failures };
}

const request = (src: string, dest: string, id: number) => ({ src, dest, body: { msg_id: id } });
const reply = (src: string, dest: string, id: number) => ({ src, dest, body: { in_reply_to: id } });

test("a labrpc call whose request or reply is lost fails after the same time as in MIT's labrpc", () => {
  const { lab, failures } = setUp();
  lab.onFate('lost', request('clerks', 'n0', 1));
  lab.onFate('down', request('n1', 'n0', 2));
  lab.onFate('ok', request('n1', 'n0', 3));
  lab.onFate('cut', reply('n0', 'n1', 3));
  lab.onFate('lost', request('c1', 'clerks', 4));
  expect(failures).toEqual(['clerks 1 after 27', 'n1 2 after 100', 'n1 3 after 100']);
});

test('a crash or a partition fails exactly the labrpc calls in progress, once each', () => {
  const { lab, failures } = setUp();
  for (const [id, dest] of ['n0', 'n0', 'n2', 'n3'].entries()) lab.onFate('ok', request('n1', dest, id));
  lab.onFate('ok', reply('n0', 'n1', 0));
  lab.onExit('n0');
  lab.onExit('n0');
  lab.onCut([{ from: 'n2', to: 'n1' }]);
  expect(failures).toEqual(['n1 1 after 100', 'n1 2 after 100']);
});

test('a delay fault applies fully to a labrpc reply, and at most 27 ms to a request', () => {
  const arrivals: number[] = [];
  const network = new Network({
    nodes: ['n0', 'n1'],
    settings: PERFECT_NETWORK,
    seed: 1,
    now: () => 0,
    schedule: (time) => void arrivals.push(time),
    longestDelay,
  });
  network.shape([{ from: 'n0', to: 'n1' }], { delay: 500, jitter: 0, loss: 0, duplicate: 0, reorder: 0 });
  network.send(request('n0', 'n1', 1));
  network.send(reply('n0', 'n1', 2));
  expect(arrivals).toEqual([27, 500]);
});

test("a node's status is discarded when its process exits", () => {
  const { lab } = setUp();
  lab.onStatus('n0', { src: 'n0', dest: 'faultline', body: { role: 'leader', term: 3 } });
  expect(lab.status('n0')).toEqual({ role: 'leader', leader: 'n0', term: 3 });
  lab.onExit('n0');
  expect(lab.status('n0')).toBeUndefined();
});
