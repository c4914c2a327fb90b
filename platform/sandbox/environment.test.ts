import { expect, test } from 'vitest';
import { withoutRedirectingVariables } from './environment.ts';

const keptVariables = { PATH: '/bin', LANG: 'C', ETCD_SNAPSHOT_COUNT: '5' };
const vendorVariables = { PGHOST: 'db', PGSSLMODE: 'require', ETCD_DATA_DIR: '/d', RABBITMQ_NODE_PORT: '1' };
const env = { ...keptVariables, ...vendorVariables, HTTP_PROXY: 'p', https_proxy: 'p', ALL_PROXY: 'p' };

test('a built-in system inherits neither proxy variables nor the addresses of other servers', () => {
  expect(withoutRedirectingVariables(env, { isShipped: true })).toEqual(keptVariables);
});

test("a user's program inherits every environment variable except the proxy settings", () => {
  expect(withoutRedirectingVariables(env, { isShipped: false })).toEqual({
    ...keptVariables,
    ...vendorVariables,
  });
});
