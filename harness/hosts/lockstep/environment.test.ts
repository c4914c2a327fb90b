import { expect, test } from 'vitest';
import { planEnvironment } from './environment.ts';

const sizeOf = (env: object): number =>
  Object.entries(env).reduce((sum, entry) => sum + entry.join('=').length + 9, 0);

test('the environment of a replay has the recorded size, whichever variables are missing, longer or new', () => {
  const { env, record } = planEnvironment({
    HOME: '/home/ci',
    TOKEN: 'secret',
    A: '',
    LC_ALL: 'fr_FR',
    TERM: 'xterm',
  });
  expect(env).toMatchObject({ HOME: '/home/ci', TOKEN: 'secret', LANG: 'C.UTF-8', TZ: 'UTC' });
  expect(Object.keys(env)).not.toContain('LC_ALL');
  const replayed = planEnvironment({ HOME: '/home/someone-else', NEW: '1', TZ: 'Asia/Tokyo' }, record).env;
  expect(replayed).toMatchObject({ HOME: '/home/someone-else', TZ: 'UTC' });
  expect(Object.keys(replayed)).not.toContain('NEW');
  expect([sizeOf(replayed), Object.keys(replayed).length]).toEqual([sizeOf(env), Object.keys(env).length]);
});
