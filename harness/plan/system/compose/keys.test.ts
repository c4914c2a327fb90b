import { expect, test } from 'vitest';
import { classifyKeys, restartOf } from './keys.ts';
import { modelSchema } from './model.ts';

test.each([
  [undefined, 'unless-stopped', []],
  [{ condition: 'none' }, 'no', []],
  [{ condition: 'on-failure', max_attempts: 3 }, 'on-failure:3', []],
  [{ delay: '5s' }, 'always', ['deploy.restart_policy.delay']],
])('the restart policy %j gives %s', (policy, restart, ignored) => {
  const app = { restart: 'unless-stopped', deploy: { restart_policy: policy } };
  const service = modelSchema.parse({ name: 'shop', services: { app } }).services['app']!;
  expect([restartOf(service), classifyKeys(service).ignoredKeys]).toEqual([restart, ignored]);
});
