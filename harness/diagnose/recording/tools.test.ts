/** Each of the seven tools on each kind of recording, through the built command. */
import { createHash } from 'node:crypto';
import { readdirSync, readFileSync, realpathSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { canDebug, canRun, type Project } from '../debug/testing/project.ts';
import { BUILD_RACE, BUILD_SERVER, failingProject } from './testing/failures.ts';

const SEARCH = ['--seeds', '300', '--fail-fast', '--jobs', '1', '--no-shrink'];
const KINDS = [
  {
    kind: "a plan's run",
    build: BUILD_SERVER,
    args: ['run', 'plan.yaml', '--seed', '1'],
    finding: 'linearizable',
    event: 'ok write',
  },
  {
    kind: 'a seed of explore',
    build: BUILD_SERVER,
    args: ['explore', 'plan.yaml', '--seed', '1', '--seeds', '3', '--jobs', '1', '--no-shrink'],
    finding: 'linearizable',
    event: 'ok write',
  },
  {
    kind: 'a seed of exec',
    build: BUILD_RACE,
    args: ['exec', ...SEARCH, '--', './booking'],
    finding: 'booked twice',
    event: 'booked twice',
  },
  {
    kind: 'a native seed of go-test',
    build: 'true',
    args: ['go-test', 'shop', '--run', 'Stock', '--holds', ...SEARCH],
    finding: 'sold twice',
    event: 'sold twice',
    needs: 'go',
  },
  {
    kind: 'a WebAssembly seed of go-test',
    build: 'true',
    args: ['go-test', 'shop', '--run', 'Replies', ...SEARCH],
    finding: 'swapped',
    event: 'swapped',
    needs: 'go',
    isWasm: true,
  },
];

const latestOf = ({ folder }: Project): string => realpathSync(join(folder, 'results/latest'));

function digestsOf(folder: string): Record<string, string> {
  const files = readdirSync(folder, { recursive: true, withFileTypes: true }).filter((entry) =>
    entry.isFile(),
  );
  const paths = files.map((entry) => join(entry.parentPath, entry.name));
  return Object.fromEntries(
    paths.map((path) => [path, createHash('sha256').update(readFileSync(path)).digest('hex')]),
  );
}

describe.runIf(canDebug)('the seven tools', { tags: ['deep'] }, () => {
  test.each(KINDS.filter(({ needs }) => needs === undefined || canRun(needs)))(
    'open $kind and its shrunk form, default to the newest, and change no recorded file',
    async ({ build, args, finding, event, isWasm }) => {
      const project = await failingProject(build, ...args);
      const succeeds = async (...words: string[]): Promise<string> => {
        const { all, exitCode } = await project.faultline(...words);
        expect(exitCode, `${words.join(' ')}\n${all}`).toBe(0);
        return all;
      };
      for (const form of ['original', 'shrunk']) {
        const folder = latestOf(project);
        expect(folder.includes('shrunk')).toBe(form === 'shrunk');
        const recorded = digestsOf(folder);

        expect(await succeeds('inspect', 'results/latest')).toContain(finding);
        expect(await succeeds('trace')).toContain(event);
        const debugged = await succeeds(
          'debug',
          ...(isWasm ? [] : ['--', '-nx', '-batch', '-ex', 'backtrace']),
        );
        expect(debugged).toMatch(isWasm ? /shop\.TestReplies/ : /^#0 /m);
        expect(debugged).toContain('the same bytes as the recording');
        // So small a budget may decide nothing, but every experiment is about the recorded failure.
        const why = await project.faultline('why', '--budget', '500ms');
        expect(why.all).toContain('saved as results/latest/why.json');
        expect(readFileSync(join(folder, 'why.json'), 'utf8')).toContain(finding);
        await succeeds('report');
        expect(readFileSync(join(folder, 'report.html'), 'utf8')).toMatch(
          new RegExp(`id="cause"[^]*${finding}`),
        );
        expect(await succeeds('replay')).toContain('identical, byte for byte');
        const limits = args[1] === 'plan.yaml' ? ['--budget', '2s', '--confirm', '0'] : [];
        await succeeds('shrink', folder, ...limits);

        expect(digestsOf(folder)).toMatchObject(recorded);
      }
    },
  );
});
