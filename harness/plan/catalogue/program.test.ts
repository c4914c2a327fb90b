/** Tests plans that describe a program: the resolved plan, and the errors for invalid ones. */
import { dirname, resolve } from 'node:path';
import { expect, test } from 'vitest';
import { loadCatalogue } from './load-catalogue.ts';
import { resolvePlan } from '../resolve.ts';
import { stringifyPlan } from '../stringify.ts';

const PLAN_PATH = resolve('somewhere/mine.yaml');
const VALID_PLAN = `
system:
  nodes: 3
  command: ./server --id {node} --text 'two words' --peers {peers} --dir {data}
  lists: { peers: { of: others, each: '{node}={host}:8080' } }
  ready: { log: serving }
  status: { http: 'GET :8080/status', role: role }
  leader: primary
  marks: { elected: 'became primary' }
  actions: { promote: { http: 'POST :8080/promote' } }
  client:
    http: :8080
    get: { do: 'GET /kv/{key}', ok: { 200: text, 404: null } }
    put: { do: 'PUT /kv/{key}', body: '{value}', ok: 204 }
    cas: { do: 'POST /kv/{key}', json: { expect: '{old}', value: '{new}' }, ok: 204, mismatch: 409 }
    refused: [503]
workload: { name: kv }
nemesis:
  - { fault: partition, shape: one, target: backup, every: 4s, for: 2s }
  - { fault: do, run: promote, target: backup, every: 9s }
seed: 1
`;

async function resolveText(text: string, file = PLAN_PATH) {
  return resolvePlan(text, file, {}, await loadCatalogue());
}

async function problemsAfterEdit(from: string, to: string): Promise<readonly string[]> {
  expect(VALID_PLAN).toContain(from);
  const result = await resolveText(VALID_PLAN.replace(from, to));
  if (!('problems' in result)) return [];
  return result.problems.map(({ path, message, hint }) => `${path}: ${message}${hint ? ` (${hint})` : ''}`);
}

test("a program's plan is saved completely, and can be run again from its folder", async () => {
  const result = await resolveText(VALID_PLAN);
  if ('problems' in result) throw new Error(JSON.stringify(result.problems));
  const { plan } = result;
  expect(plan).toMatchObject({
    host: 'netns',
    system: {
      name: 'mine',
      described: {
        folder: dirname(PLAN_PATH),
        command: [
          './server',
          '--id',
          '{node}',
          '--text',
          'two words',
          '--peers',
          '{peers}',
          '--dir',
          '{data}',
        ],
      },
    },
  });
  const folder = resolve('somewhere/results/mine/1');
  const reloaded = await resolveText(stringifyPlan(plan, folder), resolve(folder, 'plan.yaml'));
  expect(reloaded).toEqual({ plan });
});

test("a built-in system's `user` setting is preserved when the plan is serialized and loaded again", async () => {
  const result = await resolveText('system: { name: redis, user: nobody }\nworkload: { name: kv }\nseed: 1');
  if ('problems' in result) throw new Error(JSON.stringify(result.problems));
  expect(result.plan.system.user).toBe('nobody');
  expect(await resolveText(stringifyPlan(result.plan))).toEqual(result);
});

test.each([
  ['an unknown placeholder', '{data}', '{dta}'],
  ['a placeholder of another request', "'GET /kv/{key}'", "'GET /kv/{node}'"],
  ['no such operation', 'put: {', 'putt: {'],
  ['a request without its path', "'GET :8080/status'", "'GET /status'"],
  ['an invalid pattern', 'became primary', 'became (primary'],
  ['an unknown action', 'run: promote', 'run: promot'],
  ['two bodies', "body: '{value}'", "body: '{value}', json: 1"],
  ['two clients', 'http: :8080', 'http: :8080, module: ./client.js'.replace(', ', '\n    ')],
  ['a role as target without a status probe', "  status: { http: 'GET :8080/status', role: role }\n", ''],
  ['a host that runs no programs', 'seed: 1', 'host: sim'],
  ['an open quote', "'two words'", "'two words"],
  ['fields without a command', '  command: ./server', '  name: raft-kv\n  user: ./server'],
])('an invalid program description is reported: %s', async (_, from, to) => {
  expect(await problemsAfterEdit(from, to)).toMatchSnapshot();
});
