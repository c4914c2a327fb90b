import { expect, test } from 'vitest';
import type { Plan } from '../../../plan/index.ts';
import { MessageSecrets } from '../../../plan/secrets/message-secrets.ts';
import { writeText } from './program-writes.ts';

const system = {
  described: {
    command: 'db --port 6379 --requirepass in-command --peer db://u:in-url@n2',
    env: { DB_PASSWORD: 'in-plan' },
  },
  launches: [{ command: ['db', '--token', 'in-list'], env: ['API_KEY=in-compose'] }],
} as unknown as Plan['system'];
const env = {
  MY_TOKEN: 'a"b<c',
  PIN_SECRET: '123456',
  ANYTHING: 'long-and-unnamed',
  PWD: '/home',
  MODE: 'leader',
};
const secrets = new MessageSecrets(system, env);

test.each([
  'in-command',
  'in-url',
  'in-plan',
  'in-list',
  'in-compose',
  'a"b<c',
  'a%22b%3Cc',
  'long-and-unnamed',
])('the secret %s is hidden in JSON, in text and in binary data', (secret) => {
  expect(secrets.hideInJson(JSON.stringify({ a: `x ${secret}` }).replace('<', '\\u003c'))).toBe(
    '{"a":"x ***"}',
  );
  expect(writeText(Buffer.from(`AUTH ${secret}\r\n`), 0, secrets)).toBe('AUTH ***\r\n');
  expect(writeText(Buffer.from(`\0${secret}\x01hello`), 40, secrets)).toBe('40 bytes: *** · hello');
});

test('ordinary words and numbers stay', () => {
  const json = '{"role":"leader","port":"6379","path":"/home","n":123456}';
  expect(secrets.hideInJson(json)).toBe(json);
});

test('a secret that two writes share, and a header with credentials, are hidden', () => {
  const writes = ['key long-and', '-unnamed end', 'GET /\r\nAuthorization: Basic dTpw\r\n'];
  expect(writes.map((text) => secrets.hideInWrite(text))).toEqual([
    'key ***',
    '*** end',
    'GET /\r\nAuthorization: ***\r\n',
  ]);
});
