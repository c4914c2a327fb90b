/** Tests the components of a queued campaign without a Redis server. */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { catalogue, planFrom, SMALL_PLAN } from '../fixtures/plans.ts';
import { buildSpace } from '../../space/space.ts';
import { drawVariation, planForVariation } from '../../space/variation.ts';
import type { Plan } from '../../../plan/index.ts';
import { resolveQueuedPlan, whyIneligible } from './eligibility.ts';
import { digestOfModule } from './identity.ts';
import { omittedFilesMessage, packFolder, unpackFolder } from './packed-folder.ts';
import { describeConnectionError } from './redis.ts';
import { serializePlan, deserializePlan, type CampaignNotice } from './wire.ts';

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'faultline-queue-'));
});
afterEach(() => rmSync(folder, { recursive: true }));

const plan: Plan = { ...planFrom(SMALL_PLAN), host: 'sim' };

test('plans round-trip through the queue, including an unlimited rate', () => {
  const space = buildSpace(plan, catalogue);
  for (let seed = 0; seed < 50; seed++) {
    const drawnPlan = planForVariation(space, drawVariation(space, seed), seed);
    const fast = { ...drawnPlan, workload: { ...drawnPlan.workload, rate: Infinity } };
    for (const one of [drawnPlan, fast]) expect(deserializePlan(serializePlan(one))).toEqual(one);
  }
});

describe('a run’s folder', () => {
  const write = (name: string, text: string): void => {
    mkdirSync(join(folder, 'run', 'nodes'), { recursive: true });
    writeFileSync(join(folder, 'run', name), text);
  };

  test('a run folder packed for the job queue is unpacked completely', () => {
    write('plan.yaml', 'name: x');
    write('nodes/log', 'é\n'.repeat(1000));
    const packed = packFolder(join(folder, 'run'));
    unpackFolder(packed, join(folder, 'back'));
    expect(omittedFilesMessage(packed)).toBeUndefined();
    expect(readFileSync(join(folder, 'back/nodes/log'), 'utf8')).toBe('é\n'.repeat(1000));
  });

  test('packing a run folder omits and names the files beyond the size limit, largest first', () => {
    write('verdict.json', '{}');
    write('history.jsonl', Array.from({ length: 5000 }, (_, at) => (at * 7919) % 10007).join());
    const packed = packFolder(join(folder, 'run'), 1000);
    expect(Object.keys(packed.files)).toEqual(['verdict.json']);
    expect(omittedFilesMessage(packed)).toMatch(/^came back without history.jsonl, as/);
  });

  test('when a packed run folder exceeds the size limit, node logs are omitted before the history', () => {
    const noise = (length: number): string => Array.from({ length }, (_, at) => (at * 7919) % 10007).join();
    write('history.jsonl', noise(5000));
    const room = packFolder(join(folder, 'run')).files['history.jsonl']!.length;
    write('nodes/log', noise(1000));
    expect(Object.keys(packFolder(join(folder, 'run'), room).files)).toEqual(['history.jsonl']);
  });

  test('unpacking rejects paths outside the run folder', () => {
    const { files } = packFolder((write('a', 'x'), join(folder, 'run')));
    expect(() => unpackFolder({ files: { '../b': files['a']! }, left: {} }, join(folder, 'back'))).toThrow(
      /refusing to write/,
    );
  });
});

describe('worker eligibility', () => {
  const abilities = { faultline: '1 (a)', modules: undefined };
  const campaign: CampaignNotice = {
    id: 'x',
    plan: 'small',
    seed: 1,
    faultline: '1 (a)',
    host: 'sim',
    limit: 1000,
    modules: [],
  };
  const createModuleCampaign = async (): Promise<CampaignNotice> => {
    mkdirSync(join(folder, 'project/system'), { recursive: true });
    writeFileSync(join(folder, 'project/system/index.js'), 'export const system = 1;');
    const digest = await digestOfModule(join(folder, 'project/system'));
    return {
      ...campaign,
      modules: [{ kind: 'system', name: '/srv/app/system', path: 'system', digest }],
    };
  };

  test('a queue worker rejects a job from a different build, and names both versions', async () => {
    expect(await whyIneligible(campaign, abilities)).toBeUndefined();
    expect(await whyIneligible(campaign, { ...abilities, faultline: '2 (b)' })).toMatch(/1 \(a\).*2 \(b\)/);
  });

  test('a queue worker runs a user module only with permission, and only if its copy is identical', async () => {
    const modules = join(folder, 'project');
    const moduleCampaign = await createModuleCampaign();
    expect(await whyIneligible(moduleCampaign, abilities)).toMatch(/--allow-modules DIR/);
    expect(await whyIneligible(moduleCampaign, { ...abilities, modules })).toBeUndefined();
    writeFileSync(join(folder, 'project/system/index.js'), 'export const system = 2;');
    expect(await whyIneligible(moduleCampaign, { ...abilities, modules })).toMatch(
      /is \w+ where the campaign was started and \w+ on the worker/,
    );
  });

  test.each([
    ['a file that is imported under another suffix', 'src/limit.ts', 'export const limit = 2;', false],
    ['a file that is required', 'src/old.cjs', 'exports.old = 2;', false],
    [
      'the version of a library',
      'node_modules/lib/package.json',
      '{ "name": "lib", "version": "2.0.0" }',
      false,
    ],
    ['a neighbor that is never loaded', 'test/other.ts', 'export {};', true],
  ])('after a change to %s (%s: %s), a copy has the same digest: %s', async (_, name, text, isSame) => {
    const digestOfCopy = (copy: string, changes: object) => {
      const files = {
        'test/system.ts':
          "import 'lib'; import '../src/index.cjs'; export { limit as system } from '../src/limit.js';",
        'src/limit.ts': 'export const limit = 1;',
        'src/index.cjs': "require('./old.cjs');",
        'src/old.cjs': 'exports.old = 1;',
        'node_modules/lib/package.json': '{ "name": "lib", "version": "1.0.0" }',
        'node_modules/lib/index.js': '',
        ...changes,
      };
      for (const [path, content] of Object.entries(files)) {
        mkdirSync(join(folder, copy, path, '..'), { recursive: true });
        writeFileSync(join(folder, copy, path), content);
      }
      return digestOfModule(join(folder, copy, 'test/system.ts'));
    };
    expect((await digestOfCopy('a', {})) === (await digestOfCopy('b', { [name]: text }))).toBe(isSame);
  });

  test('a queue worker runs a program only with --allow-programs, in its own copy of the project', async () => {
    const asked: CampaignNotice = { ...campaign, host: 'netns', project: '/srv/app' };
    const system = { ...plan.system, program: '/srv/app/server', bin: '/srv/apple' };
    const program: Plan = { ...plan, host: 'netns', system };
    expect(await whyIneligible(asked, abilities)).toMatch(/--allow-programs DIR/);
    expect(() => resolveQueuedPlan({ ...plan, host: 'netns' }, asked, abilities)).toThrow(/invalid plan/);
    const allowing = { ...abilities, programs: '/copy' };
    expect(await whyIneligible(asked, allowing)).toBeUndefined();
    expect(resolveQueuedPlan(program, asked, allowing).system).toMatchObject({
      program: '/copy/server',
      bin: '/srv/apple',
    });
  });

  test('a worker rejects paths outside the allowed folder, including through links', async () => {
    const moduleCampaign = await createModuleCampaign();
    mkdirSync(join(folder, 'allowed'));
    symlinkSync(join(folder, 'project/system'), join(folder, 'allowed/system'));
    for (const path of ['../project/system', 'system'])
      expect(
        await whyIneligible(
          { ...moduleCampaign, modules: [{ ...moduleCampaign.modules[0]!, path }] },
          { ...abilities, modules: join(folder, 'allowed') },
        ),
      ).toMatch(/there is no/);
  });

  test('a worker does not run a plan that names its own program, module or folder without permission', () => {
    const odd: readonly Plan[] = [
      { ...plan, name: '../../x' },
      { ...plan, host: 'process' },
      { ...plan, system: { ...plan.system, name: '/tmp/x.js' } },
      { ...plan, system: { ...plan.system, program: '/bin/true' } },
      { ...plan, workload: { ...plan.workload, name: '/tmp/x.js' } },
    ];
    expect(resolveQueuedPlan(plan, campaign, abilities)).toBe(plan);
    for (const one of odd) expect(() => resolveQueuedPlan(one, campaign, abilities)).toThrow(/invalid plan/);
  });
});

test.each([
  [Object.assign(new Error('connect ECONNREFUSED'), { code: 'ECONNREFUSED' }), /connection refused/],
  [Object.assign(new Error('getaddrinfo'), { code: 'ENOTFOUND' }), /unknown host name/],
  [new Error('NOAUTH Authentication required.'), /a password is required/],
  [new Error('WRONGPASS invalid username-password pair'), /wrong user name or password/],
  [Object.assign(new Error('self-signed certificate'), { code: 'X' }), /NODE_EXTRA_CA_CERTS/],
  [new Error("OOM command not allowed when used memory > 'maxmemory'."), /out of memory/],
  [new Error('something new'), /^Redis at h:1: something new$/],
])('the queue server connection error %s is reported with advice', (error, expectedMessage) =>
  expect(describeConnectionError(error, 'h:1')).toMatch(expectedMessage),
);
