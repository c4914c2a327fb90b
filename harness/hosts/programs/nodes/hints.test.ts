import { expect, test } from 'vitest';
import { smallStore } from '../../../cli/testing/small-store.ts';
import { addressHint, certificateHint, localhostHint, typeScriptHint } from './hints.ts';

test.each([
  'CERT_HAS_EXPIRED',
  'x509: certificate has expired or is not yet valid',
  'certificate verify failed: certificate is not yet valid',
  'invalid peer certificate: Expired',
])('"%s" points to the date of the run', (error) => {
  expect(certificateHint(error, Date.UTC(2030, 0))).toEqual([
    expect.stringMatching(/2030-01-01.*date: today/),
  ]);
});

test.each([
  ['connect ECONNREFUSED 127.0.0.1:5432', 1],
  ['AggregateError [ECONNREFUSED]:', 1],
  ['connect ECONNREFUSED 10.0.0.2:5432', 0],
])('"%s" gets %i hints about localhost', (error, count) => {
  expect(localhostHint(error)).toHaveLength(count);
});

test('a refused connection points to the address, and other errors get no hint', () => {
  expect(addressHint('ECONNREFUSED')).toEqual([expect.stringContaining('{ip}')]);
  expect([...addressHint('status 500'), ...certificateHint('lease expired', 0)]).toEqual([]);
});

test('only TypeScript that Node.js cannot run points to the simulator', () => {
  expect(typeScriptHint('Unknown file extension ".ts" for /app/server.ts').join()).toContain('--host sim');
  expect(typeScriptHint('Unknown file extension ".css" for /app/page.css')).toEqual([]);
});

test.runIf(process.platform === 'linux')(
  'a server that listens on all interfaces behind a proxy is told where to listen',
  { tags: ['deep'] },
  async () => {
    const faultline = smallStore({
      system: { command: [process.execPath, 'server.mjs', '0.0.0.0'] },
      plan: { host: 'proxies' },
    });
    const { all, exitCode } = await faultline('run', 'plan.yaml');
    expect(exitCode, all).toBe(254);
    expect(all).toMatch(/EADDRINUSE.*on host proxies, listen on \{ip\}/);
  },
);
