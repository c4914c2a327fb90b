/** Several rounds on one cluster, and the copies from which a search starts, through the built command. */
import { describe, expect, test } from 'vitest';
import { lockstepAvailability } from '../hosts/programs/lockstep/support.ts';
import { smallStore } from './testing/small-store.ts';

const { available } = await lockstepAvailability();

/**
 * A register that forgets its value in a restart. `POST /replica` changes its role, on disk only in mode `saved`. If the mode is a
 * number, it keeps its value, but refuses requests for so many ms after a restart. In mode `slow`, requests overlap.
 */
const REGISTER = `
import fs from 'node:fs';
import { createServer } from 'node:http';
const [ip, mode] = process.argv.slice(1);
let role = fs.existsSync('replica') ? 'replica' : 'leader';
let value = null;
const refusesUntil = fs.existsSync('value') ? Date.now() + Number(mode) : 0;
if (refusesUntil > 0) value = fs.readFileSync('value', 'utf8');
createServer(({ method, url }, response) => {
  if (Date.now() < refusesUntil) response.statusCode = 503;
  else if (url === '/replica') {
    role = 'replica';
    if (mode === 'saved') fs.writeFileSync('replica', '');
  } else if (method === 'PUT') {
    value = url.slice(1);
    if (Number(mode) > 0) fs.writeFileSync('value', value);
  }
  const body = JSON.stringify(url === '/status' ? { role } : value);
  if (mode === 'slow') setTimeout(() => response.end(body), 30);
  else response.end(body);
}).listen(8080, ip);`;

const CLIENT = {
  http: 8080,
  put: { do: 'PUT /{value}', ok: 200 },
  get: { do: 'GET /', ok: { 200: 'json' } },
};

const register = ({ mode = 'memory', system = {}, plan = {}, files = {} }) =>
  smallStore({
    files,
    system: {
      command: [process.execPath, '--input-type=module', '-e', REGISTER, '{ip}', mode],
      client: CLIENT,
      ...system,
    },
    plan: { host: 'lockstep', workload: { name: 'kv', clients: 1, keys: 1, rate: '20/s' }, ...plan },
  });

describe.runIf(available)('rounds', { tags: ['deep'] }, () => {
  test('a later round does not hide a lost write, which replays, and shrinks to its round', async () => {
    const writes = { time: '500ms', ops: { put: 1, get: 0 } };
    const faultline = register({
      plan: {
        seed: 1,
        time: '500ms',
        rounds: [writes, { ...writes, time: '2s' }, writes],
        nemesis: [
          { fault: 'pause', after: '100ms', every: '9s', for: '50ms', round: 1 },
          { fault: 'crash', after: '1500ms', every: '9s', for: '5s', round: 2 },
        ],
      },
    });
    const run = await faultline('run', 'plan.yaml');
    expect(run.exitCode, run.all).toBe(1);

    const folder = / replay (\S+)/.exec(run.stdout)![1]!;
    const replayed = await faultline('replay', folder, '--out', 'again');
    expect(replayed.stdout, replayed.all).toMatch(/identical, byte for byte$/);
    const shrunk = await faultline('shrink', folder, '--jobs', '1', '--verbose');
    expect(shrunk.stdout, shrunk.all).toContain('only the failing round');
  });

  test.each([
    ['500', 0],
    ['5000', 1],
  ])('an outage of %s ms after the faults of a round gives exit code %i', async (mode, exitCode) => {
    const faultline = register({
      mode,
      system: { ready: { port: 8080 }, client: { ...CLIENT, put: { ...CLIENT.put, refused: 503 } } },
      plan: {
        seed: 1,
        time: '500ms',
        rounds: [{ time: '500ms' }],
        nemesis: [{ fault: 'crash', after: '300ms', every: '9s', for: '100ms', round: 1 }],
        workload: { name: 'kv', clients: 1, keys: 1, rate: '20/s', ops: { put: 1 } },
        require: { outage: '2s' },
      },
    });
    const { all, exitCode: actual } = await faultline('run', 'plan.yaml');
    expect([actual, all.includes('availability  outage of')], all).toEqual([exitCode, exitCode === 1]);
  });

  test('writes that are still open when the wait after a round is over do not end the run', async () => {
    const faultline = register({
      mode: 'slow',
      plan: {
        seed: 1,
        time: '1s',
        enoughAfter: '900ms',
        rounds: [{ time: '300ms' }],
        nemesis: [
          { fault: 'delay', links: 'clients', delay: '5ms', always: true, round: 1 },
          { fault: 'pause', after: '300ms', every: '9s', for: '100ms' },
        ],
        workload: { name: 'kv', clients: 8, keys: 1, rate: '150/s', ops: { put: 3, get: 1 } },
        require: { outage: '2s' },
      },
    });
    const { all, exitCode } = await faultline('run', 'plan.yaml');
    expect([exitCode, all.includes('2 faults observed')], all).toEqual([0, true]);
  });

  const explore = (faultline: ReturnType<typeof smallStore>, seeds: number) =>
    faultline(
      'explore',
      'plan.yaml',
      ...`--seeds ${seeds} --seed 1 --jobs 1 --time 2s --no-shrink --json`.split(' '),
    );
  const explored = { explore: { faults: ['pause'] } };

  test.each([
    ['memory', true],
    ['saved', false],
  ])('with a role in %s, the search refuses the copy: %s', async (mode, isRefused) => {
    const faultline = register({
      mode,
      plan: explored,
      system: {
        nodes: 2,
        status: { http: 'GET :8080/status', role: 'role' },
        prepare: { http: 'POST :8080/replica', on: 'n2' },
        client: { ...CLIENT, put: { ...CLIENT.put, to: 'n1' }, get: { ...CLIENT.get, to: 'n1' } },
      },
    });
    const { stdout, all } = await explore(faultline, 3);
    expect(
      all.includes('the roles leader, leader, but the original had the roles leader, replica'),
      all,
    ).toBe(isRefused);
    const { cost } = JSON.parse(stdout);
    expect(cost.faults).toBeGreaterThan(0);
    expect(cost.shares.starting + cost.shares.faults + cost.shares.ending).toBeCloseTo(1, 1);
  });

  test("a user's module has no state from an earlier seed", async () => {
    const client = `import { seen } from './state.mjs';
export const get = ({ key }) => seen[key] ?? null;
export const put = ({ key, value }) => void (seen[key] = value);`;
    const faultline = register({
      plan: explored,
      system: { client: { module: './client.mjs', operations: ['get', 'put'] } },
      files: { 'client.mjs': client, 'state.mjs': 'export const seen = {};' },
    });
    const { stdout, all } = await explore(faultline, 4);
    expect(JSON.parse(stdout), all).toMatchObject({ tally: { seeds: 4 }, failures: [] });
  });
});
