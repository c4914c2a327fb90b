import { expect, test } from 'vitest';
import { addressHint, certificateHint } from './hints.ts';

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

test('a refused connection points to the address, and other errors get no hint', () => {
  expect(addressHint('ECONNREFUSED')).toEqual([expect.stringContaining('{ip}')]);
  expect([...addressHint('status 500'), ...certificateHint('lease expired', 0)]).toEqual([]);
});
