import { userInfo } from 'node:os';
import { expect, test } from 'vitest';
import { variablesMatching, tracedEnvironment } from './environment.ts';

const listVariableLengths = (env: object): string[] =>
  Object.entries(env).map(([name, value]) => `${name} ${String(value).length}`);
const CI_ENV = {
  PATH: '/bin',
  USER: userInfo().username,
  JAVA_HOME: '/opt/hosted/java',
  TOKEN: 'secret',
  JOB: 'short',
  LC_ALL: 'fr_FR',
};
const LAPTOP_ENV = {
  PATH: '/opt/bin:/bin',
  USER: 'me',
  JAVA_HOME: '/opt/java',
  JOB: 'a longer value',
  NEW: '1',
  TZ: 'Asia/Tokyo',
};

test('a traced plan gets a fixed locale, and its recorded environment has no value that may be a secret', () => {
  const { env, record } = tracedEnvironment(CI_ENV);
  expect(env).toMatchObject({ TOKEN: 'secret', LANG: 'C.UTF-8', TZ: 'UTC' });
  expect(Object.keys(env)).not.toContain('LC_ALL');
  expect(JSON.stringify(record)).not.toContain('secret');
});

test("a replay gets environment variables of the recorded names and lengths, even if the machine's differ", () => {
  const { env, record } = tracedEnvironment(CI_ENV);
  const replayed = tracedEnvironment(LAPTOP_ENV, { recordedEnvironment: record }).env;
  expect(replayed).toMatchObject({ USER: CI_ENV.USER, TZ: 'UTC', JAVA_HOME: '////////opt/java' });
  expect(replayed['PATH']).toMatch(/^\/opt\/bin:\/bin:\/+$/);
  expect(listVariableLengths(replayed)).toEqual(listVariableLengths(env));
});

test('a replay in an unchanged environment needs no placeholder values, and can itself be replayed', () => {
  const recordedEnvironment = tracedEnvironment(CI_ENV).record;
  const { env, record } = tracedEnvironment(LAPTOP_ENV, { recordedEnvironment, usesOwnVariables: true });
  expect(env['JOB']).toBe('a longer value');
  expect(Object.keys(env)).not.toContain('TOKEN');
  expect(tracedEnvironment(LAPTOP_ENV, { recordedEnvironment: record }).env).toEqual(env);
});

test('the replay of a command gets the recorded locale', () => {
  const { record } = tracedEnvironment(CI_ENV, { isCommand: true });
  const { env } = tracedEnvironment(
    { ...LAPTOP_ENV, LANG: 'de_DE' },
    { recordedEnvironment: record, isCommand: true },
  );
  expect(env['LC_ALL']).toBe('fr_FR');
  expect(Object.keys(env)).not.toContain('LANG');
});

test('a traced program inherits only the environment variables that the plan names or that every run needs', () => {
  expect(Object.keys(variablesMatching(LAPTOP_ENV, ['JAVA_*']))).toEqual(['PATH', 'USER', 'JAVA_HOME', 'TZ']);
});

test.each([
  ['TZ', 'America/Argentina/Buenos_Aires', 'Open/Sesame'],
  ['LANGUAGE', 'de_DE.UTF-8:en', 'hunter2'],
  ['LC_TICKET', 'C', 'hunter2'],
  ['TERM', 'xterm-256color', 'xterm-hunter2'],
  ['LOGNAME', userInfo().username, 'hunter2'],
])('the value of %s is recorded if it is %s, but not if it is %s', (name, usual, other) => {
  const recorded = (value: string): unknown =>
    tracedEnvironment({ [name]: value }, { isCommand: true }).record.values[name];
  expect([recorded(usual), recorded(other)]).toEqual([usual, undefined]);
});
