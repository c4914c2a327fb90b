import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { expect, onTestFinished, test, vi } from 'vitest';
import { templateOf } from '../../checkers/run/crashes/log-template.ts';
import { compressBlock, decompressBlocks } from '../../history/blocks.ts';
import { elideMiddle } from '../../platform/text/text.ts';
import { caseCount } from '../../testing/same-draws.ts';
import { temporaryFolder } from '../../testing/temporary-folder.ts';
import { writeText } from '../run/plan/recorders/program-writes.ts';
import { matchesButForSecrets } from './comparison.ts';
import { findProjectVariable } from './env-files.ts';
import { hideInRunFiles } from '../store/writer/folders.ts';
import { Secrets } from './secrets.ts';

const folder = temporaryFolder('secrets');
const KEY = 'sk_test_Zq81LmXw93KdP4vB';

test.each([
  ['DB_PASSWORD', 'hunter2'],
  ['DB_PASSWORD', 'open-sesame'],
  ['DB_PASSWORD', 'correcthorsebattery'],
  ['DB_PASSWORD', 'open-sesame', 'open sesame'],
  ['STRIPE', 'sk_test_4eC39HqLyjWD'],
  ['LICENSE', '3f2b8c1e-9a4d-4e7b-b6c2-1d5e8f0a7c93'],
  ['AWS_SECRET_ACCESS_KEY', '/Jalr7Utn/K7MDENG/bPx'],
  ['SMTP_URL', 'smtp://shop:p%40ss-word@mail', 'p@ss-word'],
  ['HOOK', 'https://hooks.test/services/Zq81LmXw93KdP4vB', 'Zq81LmXw93KdP4vB'],
  ['JAVA_OPTS', '-Xmx1g -Ddb.password=hunter2', 'hunter2'],
  ['PEM', '-----BEGIN KEY-----\nMIIEvQ7BAD/Nbgkq8iG9w0BAQE\n-----END KEY-----', 'MIIEvQ7BAD/Nbgkq8iG9w0BAQE'],
] as [string, string, string?][])('%s=%j is hidden', (name, value, printed = value) => {
  expect(new Secrets({}, { [name]: value }).hide(`got ${printed} here`)).toBe('got *** here');
});

test.each([
  ['DB_PASSWORD', 'postgres'],
  ['ACCESS_TOKEN_TTL', '3600000'],
  ['TOKEN_EXPIRES', '30 days'],
  ['QUEUE', 'order_events_v2'],
  ['AUTH_SERVICE_NAME', 'carts-service'],
  ['PARTITION_KEY', 'customer_id'],
  ['AUTH_URL', 'http://localhost:4000/login'],
  ['GOOGLE_CREDENTIALS', '/home/me/shop/key.json'],
  ['GITHUB_SHA', '8ff17c2be27f256eef8b05592f131eca9f4e508a'],
  ['POD', 'carts-service-7d9f8b6c5-x2k4p', 'carts-service'],
  ['NONE', '', 'Basic authentication failed: no Bearer token'],
] as [string, string, string?][])('with %s=%s, ordinary text stays', (name, value, printed = value) => {
  expect(new Secrets({}, { [name]: value }).hide(`got ${printed} here`)).toBe(`got ${printed} here`);
});

test.each<[string, string?]>([
  ["{ user: 'shop', password: 'sunshine' }", "{ user: 'shop', password: '***' }"],
  ['{"db":{"Password":"sunshine"}}', '{"db":{"Password":"***"}}'],
  ["│ DB_PASSWORD │ 'sunshine' │", "│ DB_PASSWORD │ '***' │"],
  ["[ 'DB_PASSWORD', 'sunshine' ]", "[ 'DB_PASSWORD', '***' ]"],
  ['db password is sunshine', 'db password is ***'],
  ['DB_PASSWORD          sunshine', 'DB_PASSWORD          ***'],
  ['password authentication failed for user "sunshine"'],
  ['host=db password=sunshine dbname=shop', 'host=db password=*** dbname=shop'],
  ['+ redis-server --requirepass sunshine', '+ redis-server --requirepass ***'],
  ['shop:sunshine@tcp(db:3306)/shop', 'shop:***@tcp(db:3306)/shop'],
  ['user=sunshine starts sunshine 15.4 in /srv/sunshine'],
  ['password: sunshines, token: expired'],
])('a password that is a word is hidden only where a password stands: %s', (text, shown = text) => {
  for (const env of [
    { DB_PASSWORD: 'sunshine', AUTH_STATE: 'expired' },
    { DATABASE_URL: 'postgres://shop:sunshine@db/shop' },
    { DSN: 'host=db password=sunshine dbname=shop' },
  ])
    expect(new Secrets({}, env).hide(text)).toBe(shown);
});

test("a plan's credentials are hidden, but not its placeholders", () => {
  const described = {
    folder,
    command: ['db', '--requirepass', 'in-command', '--peer=db://u:in-url@n2'],
    env: { STRIPE: KEY },
    login: { user: 'me', password: '${DB}' },
    client: { headers: { 'idempotency-key': '{requestId}', authorization: 'Bearer in-header' } },
  };
  const secrets = new Secrets({ described }, { DB: 'leader' });

  expect(secrets.hide(`in-command in-url in-header ${KEY} leader ${btoa('me:leader')} {requestId}`)).toBe(
    '*** *** *** *** *** *** {requestId}',
  );
  expect(secrets.hideIn({ role: 'leader', text: 'two leaders' })).toEqual({
    role: 'leader',
    text: 'two leaders',
  });
});

test("the `.env` files of the plan's folder, of each `cwd` and above them count, as any reader takes them", () => {
  const root = join(folder, 'project');
  mkdirSync(join(root, 'plans/app/.env.venv'), { recursive: true });
  writeFileSync(join(root, '.env'), '\uFEFFPAY_KEY=k-outer\r\nMAIL_KEY: k-colon\r\n');
  writeFileSync(join(root, 'plans/.env.example'), 'PAY_KEY=change-me\n');
  writeFileSync(join(root, 'plans/app/.env'), 'export PAY_KEY="k-inner" # live\nTOKEN=k#with-hash # old\n');
  const described = { folder: join(root, 'plans'), kinds: { app: { cwd: 'app' } } };

  expect(new Secrets({ described }, {}).hide('k-outer k-colon k-inner k#with-hash change-me')).toBe(
    '*** *** *** *** change-me',
  );
  expect(['PAY_KEY', 'TOKEN', 'MAIL_KEY'].map((name) => findProjectVariable(described, name))).toEqual([
    'k-inner',
    'k',
    undefined,
  ]);
});

test('no long part of a credential survives in any form', { tags: ['drawn'] }, async () => {
  const forms: readonly ((secret: string, cut: number) => string)[] = [
    (secret) => secret,
    (secret) => JSON.stringify({ secret }),
    (secret) => encodeURIComponent(secret),
    (secret) => templateOf(`bad key ${secret}`),
    (secret, cut) => `${secret.slice(0, cut)}…`,
    (secret, cut) => elideMiddle(`${secret}${' '.repeat(99)}${secret}`, 2 * cut),
  ];
  const credential = fc.stringMatching(/^([A-Z][g-z]{1,2}[0-9][#"<@+]?){5,12}$/);
  const property = fc.property(
    credential,
    fc.constantFrom(...forms),
    fc.integer({ min: 1, max: 40 }),
    (secret, form, cut) => {
      const json = JSON.stringify({ text: `sent ${form(secret, cut)}` }).replaceAll('<', '\\u003c');
      const { text } = JSON.parse(new Secrets({}, { API_TOKEN: secret }).hideInJson(json)) as {
        text: string;
      };
      expect(text).not.toMatch(/([A-Z][g-z]{1,2}[\d#]\W?){2}/);
    },
  );
  await fc.assert(property, { numRuns: caseCount(3000) });
});

test.each([
  [`\0${KEY}\x01hello`, '0 bytes: *** · hello'],
  [`key ${KEY.slice(0, 11)}`, 'key ***'],
  [`${KEY.slice(11)} end`, '*** end'],
  ['GET /\r\nCookie: s=1\r\n', 'GET /\r\nCookie: ***\r\n'],
  ['sent Bearer eyJhbGc.eyJzdWI.c2ln', 'sent Bearer ***'],
])('the write %j is stored as %j', (text, stored) => {
  expect(writeText(Buffer.from(text), 0, new Secrets({}, { KEY }))).toBe(stored);
});

test('a compressed history and a binary log lose only their secrets', () => {
  const filler = '{"value":"plain"}\n'.repeat(20_000);
  writeFileSync(
    join(folder, 'history.jsonl.gz'),
    compressBlock(Buffer.from(`${filler}{"error":"${KEY}"}\n{"torn":"${KEY}`)),
  );
  writeFileSync(join(folder, 'clients.log'), `\xff\xfe\n${KEY}`, 'latin1');

  hideInRunFiles(folder, new Secrets({}, { KEY }));

  const history = decompressBlocks(readFileSync(join(folder, 'history.jsonl.gz'))).toString();
  expect(history.replace(filler, '')).toBe('{"error":"***[KEY]"}\n{"torn":"***[KEY]');
  expect(readFileSync(join(folder, 'clients.log'), 'latin1')).toBe('\xff\xfe\n***');
});

test('only the logs are searched for what a service has handed out, because a history has numbers in its place', () => {
  const secrets = new Secrets({}, {});
  secrets.issued.add('Hq72nVx9LmP3');
  const search = vi.spyOn(secrets.issued, 'occursIn');
  const filtered = (name: string): string => {
    const run = join(folder, `with-${name}`);
    mkdirSync(run);
    writeFileSync(join(run, name), '{"text":"<p>\\"a\\" b</p>"}\n{"text":"got Hq72nVx9LmP3"}\n');
    hideInRunFiles(run, secrets);
    return readFileSync(join(run, name), 'utf8');
  };

  filtered('history.jsonl');
  expect(search).not.toHaveBeenCalled();
  expect(filtered('server.log')).toContain('got ***');
});

test.each([
  ['no handler for ***#', 'no handler for order_events_v#', true],
  ['bad key ***#', 'bad key ***', true],
  ['bad key open-sesame', 'bad key ***', true],
  ['bad key undefined', 'bad key ***', false],
  ['Error: ***', 'Error: disk is full', false],
  ['no shop ***, key ***', 'no shop Corner Shop (No. #), key ***', true],
  ['no shop ***', 'no shop Corner Shop (No. #) is open', false],
])('the known finding `%s` matches `%s`: %s', (listed, found, matches) => {
  vi.stubEnv('SHOP', 'Corner Shop (No. 2)');
  onTestFinished(() => void vi.unstubAllEnvs());

  expect(matchesButForSecrets(listed, found)).toBe(matches);
});

test.each<[string, string?]>([
  ['postgres://shop:sunshine@db/shop', 'postgres://shop:***@db/shop'],
  ['redis://:1234@db, amqp://a:p#s?/x@db', 'redis://:***@db, amqp://a:***@db'],
  ['mysql://root:p@ss@db:3306/shop?by=a@b', 'mysql://root:***@db:3306/shop?by=a@b'],
  ['<input value="abcdefgh" type=hidden name="_csrf">', '<input value="***" type=hidden name="_csrf">'],
  ['<meta name="csrf-token" content="abcdefgh">', '<meta name="csrf-token" content="***">'],
  ['http://n1:8080/users/ann@example.com'],
  ['http://[::1]:8080/@ann'],
  ['postgres://shop:${DB_PASSWORD}@db'],
  ['<input type="hidden" name="order" value="12345678">'],
])('the position decides in %s', (text, shown = text) => {
  expect(new Secrets({}, {}).hide(text)).toBe(shown);
});

test('a plain word is hidden in JSON where its field is named like a password', () => {
  const secrets = new Secrets({}, { DB_PASSWORD: 'sunshine' });
  expect(secrets.hideIn({ password: 'sunshine', user: 'sunshine', token: 'expired' })).toEqual({
    password: '***',
    user: 'sunshine',
    token: 'expired',
  });
});
