/** Node.js parses the file that `NODE_EXTRA_CA_CERTS` names at every start, which can take longer than the start itself. */

const CERTIFICATES_VARIABLE = 'NODE_EXTRA_CA_CERTS';
const DEFERRED_CERTIFICATES_VARIABLE = 'FAULTLINE_DEFERRED_CA_CERTS';

/** Returns the environment for a Node.js process that needs no TLS itself, and that calls `restoreCertificates`. */
export function withDeferredCertificates(env: Readonly<Record<string, string>>): Record<string, string> {
  const { [CERTIFICATES_VARIABLE]: file, ...rest } = env;
  return file === undefined ? rest : { ...rest, [DEFERRED_CERTIFICATES_VARIABLE]: file };
}

/** Sets the variable again, for child processes. */
export function restoreCertificates(): void {
  const file = process.env[DEFERRED_CERTIFICATES_VARIABLE];
  if (file === undefined) return;
  process.env[CERTIFICATES_VARIABLE] = file;
  Reflect.deleteProperty(process.env, DEFERRED_CERTIFICATES_VARIABLE);
}
