import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import type { Plan } from '../index.ts';
import { projectSecrets } from './project-secrets.ts';

test("the secrets of the `.env` files in the plan's folder, in each `cwd` and above them are hidden", () => {
  const folder = mkdtempSync(join(tmpdir(), 'faultline-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  mkdirSync(join(folder, 'app/.env.venv'), { recursive: true });
  writeFileSync(
    join(folder, '.env'),
    '\uFEFFPAY_KEY=k-outer\r\nPORT=3000\r\nPAY_URL=http://localhost:4000\r\n',
  );
  writeFileSync(join(folder, '.env.example'), 'PAY_KEY=change\n');
  writeFileSync(
    join(folder, 'app/.env'),
    'export PAY_KEY="k-inner" # live\nDB=postgres://shop:hunter2@db/shop\n',
  );
  writeFileSync(join(folder, 'app/.env.local'), 'STRIPE=sk_test_4eC39HqLyjWD\nNODE_ENV=integration-test\n');
  const system = {
    name: 'shop',
    described: { folder, kinds: { app: { cwd: 'app' } } },
  } as unknown as Plan['system'];

  const secrets = projectSecrets(system, { env: {} });

  expect(secrets.hide('k-outer k-inner hunter2 Bearer sk_test_4eC39HqLyjWD')).toBe('*** *** *** Bearer ***');
  const ordinary = 'change 3000 http://localhost:4000 integration-test';
  expect(secrets.hide(ordinary)).toBe(ordinary);

  const inMonorepo = { ...system, described: { folder: join(folder, 'apps/api') } } as Plan['system'];
  expect(projectSecrets(inMonorepo, { env: {} }).hide('k-outer k-inner')).toBe('*** k-inner');
});

test.each([
  ['DB_PASSWORD', 'postgres', 'postgres'],
  ['TOKEN_SECONDS', '3600', '3600'],
  ['QUEUE', 'shipped-orders', 'shipped-orders'],
  ['DB_PASSWORD', 'hunter2', '***'],
  ['DB_PASSWORD', 'open-sesame', '***'],
  ['STRIPE', 'sk_test_eCHqLyjWD', '***'],
])('where words must stay, %s=%s is shown as %s', (name, value, shown) => {
  const system = { name: 'shop' } as Plan['system'];
  const env = { [name]: value };

  expect(projectSecrets(system, { env }).hide(value)).toBe('***');
  expect(projectSecrets(system, { env, keepsWords: true }).hide(value)).toBe(shown);
});
