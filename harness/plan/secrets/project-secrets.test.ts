import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import type { Plan } from '../index.ts';
import { projectSecrets } from './project-secrets.ts';

test("the secrets of the `.env` files in the plan's folder and in each `cwd` are hidden", () => {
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

  const secrets = projectSecrets(system, {});

  expect(secrets.hide('k-outer k-inner hunter2 Bearer sk_test_4eC39HqLyjWD')).toBe('*** *** *** Bearer ***');
  const ordinary = 'change 3000 http://localhost:4000 integration-test';
  expect(secrets.hide(ordinary)).toBe(ordinary);
});
