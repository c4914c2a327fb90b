import { expect, test } from 'vitest';
import { checkAnswers, GREETINGS } from './answers.ts';
import { mockServer } from './testing/mock.ts';

test.each([
  ['postgres', 'R\0\0\0\x08\0\0\0\0', true],
  ['postgres', 'E\0\0\0\x30SFATAL\0C57P03\0Mdas Datenbanksystem startet\0\0', false],
  ['redis', '-NOAUTH Authentication required.\r\n', true],
  ['redis', '-LOADING Redis is loading the dataset in memory\r\n', false],
  ['redis', '', false],
] as const)('%s with the answer %j serves: %s', async (name, answer, serves) => {
  const { port } = await mockServer((_, socket) => socket.end(answer));
  expect(await checkAnswers({ host: '127.0.0.1', port }, GREETINGS[name]).catch(() => false)).toBe(serves);
});
