import { expect, test } from 'vitest';
import type { Json } from '../../history/op.ts';
import { ReplySecrets } from './replies.ts';
import { secretsOf } from './secrets.ts';

const ID = '0badc0de-1111-4222-8333-444455556666';
const hidden = (reply: Json): string => JSON.stringify(new ReplySecrets(() => undefined).hide(reply));

test.for<[Json, string?]>([
  [`<meta name="csrf-token" content="${ID}">`],
  [`<input value='${ID}' class="${'wide '.repeat(40)}" name='user[auth_token]'>`],
  [`<input type=password value=${ID}>`],
  [`<a href="/in?lang=english&amp;token=${ID}">`],
  [`<div data-page="{&quot;csrf&quot;:&quot;${ID}&quot;}">`],
  [`<token>${ID}</token>`],
  [`/back?state=opened#access_token=${ID}`],
  [`/login?next=%2Fback%3Ftoken%3D${ID}`],
  [`/callback?code=${ID}&state=x`],
  [`/password-reset/${ID}`],
  ['amqp://shop:sesame@queue/', 'sesame'],
  ['/verify?pin=4711', '4711'],
  [{ credentials: { value: ID } }],
  [{ apiKey: { versions: [{ material: ID }] } }],
  [{ credentials: { value: 'open sesame' } }, 'sesame'],
  [{ fields: [{ name: 'csrf', value: ID }] }],
  [{ code: ID }],
  [{ message: 'Your code is 482913.', echo: 482913, otp: 482913 }, '482913'],
  [{ mfa: { totp: { value: 4829 } } }, '4829'],
  [{ token: { '#int': '12345678901234567890123' } }, '1234567890'],
  [{ recoveryCodes: ['abcde-fghij'] }, 'abcde'],
  [{ backup: { codes: ['abcde-fghij'] } }, 'abcde'],
])('the credential in %j is hidden', ([reply, secret = '0badc0de']) => {
  expect(hidden(reply)).not.toContain(secret);
});

test.for<[Json]>([
  [{ id: ID, url: `/orders/${ID}?page=123456` }],
  [
    {
      tokens: 1_500_000,
      usage: { total_tokens: 1_500_000 },
      token: { balance: 1_500_000, expires_in: 864_000 },
    },
  ],
  [{ session: { status: 'in_progress', total: 1_500_000 }, passes: 123_456, pin: { x: 120 } }],
  [{ code: 'ERR_HTTP2_STREAM', zipCode: '123456', error: { code: 404 } }],
  ['<input type="submit" name="change_password" value="Change"> <a href="http://auth:8080/users?code=DE">'],
  ['<input name="csrf" value="k7"><input name="count" value="123456">'],
])('%j has no credential', ([reply]) => {
  expect(hidden(reply)).toBe(JSON.stringify(reply));
});

test('equal credentials stay equal, and an ordinary word is hidden only where it is one', () => {
  const secrets = new ReplySecrets(() => undefined);
  const reply = (otp: number) => secrets.hide({ otp, auth: { code: 'expired' }, status: 'expired' });
  const [first, second, third] = [111_222, 333_444, 111_222].map(reply);
  expect(first).toEqual(third);
  expect(first).not.toEqual(second);
  expect(third).toMatchObject({ status: 'expired' });
});

test('the requests of a plan have numeric and nested secrets, but its selectors have none', () => {
  const requests = [
    {
      do: 'POST /in?otp=246810',
      json: { passcode: 73105594, credentials: { value: 'open-sesame' }, amount: 555666 },
    },
    { do: 'GET /', take: { t: '/csrf_token" value="(\\w+)"/' } },
  ];
  const text = '246810 73105594 open-sesame 555666 1731055940 value="x"';
  expect(secretsOf({ workload: { requests } }).hide(text)).toBe('*** *** *** 555666 1731055940 value="x"');
});
