import { expect, test } from 'vitest';
import { planEnvironment } from './environment.ts';

const sizesOf = (env: object): number[] => Object.entries(env).map((entry) => entry.join('=').length);

test('the variables of a replay have the recorded sizes, although some are missing, different or new', () => {
  const inCi = {
    PATH: '/bin',
    USER: 'runner',
    JAVA_HOME: '/opt/hosted/java',
    TOKEN: 'secret',
    LC_ALL: 'fr_FR',
  };
  const { env, record } = planEnvironment(inCi);
  expect(env).toMatchObject({ TOKEN: 'secret', LANG: 'C.UTF-8', TZ: 'UTC' });
  expect(Object.keys(env)).not.toContain('LC_ALL');
  expect(JSON.stringify(record)).not.toContain('secret');
  const onLaptop = { PATH: '/opt/bin:/bin', USER: 'me', JAVA_HOME: '/opt/java', NEW: '1', TZ: 'Asia/Tokyo' };
  const replayed = planEnvironment(onLaptop, record).env;
  expect(replayed).toMatchObject({ USER: 'runner', TZ: 'UTC', JAVA_HOME: '////////opt/java' });
  expect(replayed['PATH']).toMatch(/^\/opt\/bin:\/bin:\/+$/);
  expect(Object.keys(replayed)).not.toContain('TOKEN');
  expect(sizesOf(replayed)).toEqual(sizesOf(env));
});
