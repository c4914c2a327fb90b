import { afterAll, expect, test, vi } from 'vitest';
import { shortLine } from '../../../../systems/programs/kit/outcome.ts';
import { elideMiddle } from '../../../../platform/text/text.ts';
import { createRedactor, createStreamRedactor } from './secrets.ts';

const TOKEN = Array.from({ length: 300 }, (_, index) => `Z${index}`).join('');
const PASSWORD = 'Zp@ss  "word"';
vi.stubEnv('TOKEN', TOKEN).stubEnv('PASSWORD', PASSWORD);
afterAll(() => void vi.unstubAllEnvs());
const settings = { login: { user: 'me', password: '${PASSWORD}', token: '${TOKEN}' } };

test.each([
  [`bad ${PASSWORD}`, 'bad ***'],
  [JSON.stringify({ password: PASSWORD }), '{"password":"***"}'],
  [`db://me:${encodeURIComponent(PASSWORD)}@host`, 'db://me:***@host'],
  [`Basic ${btoa(`me:${PASSWORD}`)}`, 'Basic ***'],
  [shortLine(`bad ${PASSWORD}`), 'bad ***'],
  [shortLine(`unknown token ${TOKEN}`), 'unknown token ***…'],
  [
    elideMiddle(`sent ${TOKEN} twice`, 40),
    expect.stringMatching(/^sent \*{3} … [\d,]+ characters … \*{3} twice$/),
  ],
  ['no secret … here…', 'no secret … here…'],
])('a secret in a message is redacted (case %#)', (text, expected) =>
  expect(createRedactor(settings)(text)).toEqual(expected),
);

test('a secret is redacted even if it spans two chunks of output', () => {
  const text = `login with ${PASSWORD} failed\n`;
  for (let at = 0; at <= text.length; at++) {
    const redact = createStreamRedactor(settings);
    expect(redact(text.slice(0, at)) + redact(text.slice(at))).toBe('login with *** failed\n');
  }
});
