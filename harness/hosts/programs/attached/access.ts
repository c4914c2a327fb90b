/** Resolves the addresses, credentials and certificates of a running system. */
import { readFileSync } from 'node:fs';
import { isIP } from 'node:net';
import { resolve } from 'node:path';
import type { PeerCertificate } from 'node:tls';
import { errorText } from '../../../../nemesis/holds.ts';
import type { NodeId } from '../../../../systems/contract.ts';
import type { Address, Credentials } from '../../../../systems/program.ts';
import { SetupError } from '../../../../platform/node/setup-error.ts';
import { ENDPOINT_PATTERN, VARIABLE_REFERENCE, type AttachSettings } from '../../settings/attach.ts';

/** Returns a function that adds the credentials and certificates to the address of a node that Faultline has started. */
export function createCredentialInjector(
  settings: AttachSettings,
): (address: Address, node: NodeId) => Address {
  const login = settings.login && credentialsOf(settings.login);
  const tls = settings.tls && certificatesOf(settings.tls, settings.folder);
  return (address, servername) => ({
    ...address,
    ...(login && { login }),
    ...(tls && { tls: { ...(tls.ip === undefined && { servername }), ...tls } }),
  });
}

/** Returns a function that gives the address of a node's port. Throws `SetupError` if a variable or file is missing. */
export function createAddressResolver(settings: AttachSettings): (node: NodeId, port: number) => Address {
  const login = settings.login && credentialsOf(settings.login);
  const tls = settings.tls && certificatesOf(settings.tls, settings.folder);
  return (node, usualPort) => {
    const endpoint = ENDPOINT_PATTERN.exec(settings.at?.[node] ?? '');
    if (endpoint === null) throw new Error(`no node is named ${JSON.stringify(node)}`);
    const [, name, ipv6 = '', port = usualPort] = endpoint;
    const host = name ?? ipv6;
    // TLS allows no IP address as a server name.
    const servername = isIP(host) === 0 && tls?.ip === undefined && { servername: host };
    return {
      host,
      port: Number(port),
      ...(login && { login }),
      ...(tls && { tls: { ...servername, ...tls } }),
    };
  };
}

function credentialsOf(login: NonNullable<AttachSettings['login']>): Credentials {
  const values = Object.entries(login).map(([field, text = '']) => {
    const variable = VARIABLE_REFERENCE.exec(text)?.[1];
    const value = variable === undefined ? text : process.env[variable];
    if (!value)
      throw new SetupError(
        `system.login.${field} needs the environment variable ${variable}, which is not set in the shell or in .env`,
      );
    return [field, value];
  });
  return Object.fromEntries(values) as Credentials;
}

function certificatesOf(
  tls: NonNullable<AttachSettings['tls']>,
  folder: string,
): NonNullable<Address['tls']> {
  const { name, ...files } = tls === true ? { name: undefined } : tls;
  const contents = Object.entries(files).map(([field, path]) => {
    try {
      return [field, readFileSync(resolve(folder, String(path)), 'utf8')];
    } catch (error) {
      throw new SetupError(`cannot read system.tls.${field}: ${errorText(error)}`);
    }
  });
  return { ...Object.fromEntries(contents), ...(name !== undefined && identityOf(name)) };
}

/** TLS allows no IP address as a server name, so one is only compared with the certificate. */
function identityOf(name: string): NonNullable<Address['tls']> {
  if (isIP(name) === 0) return { servername: name };
  const { checkServerIdentity } = process.getBuiltinModule('node:tls');
  return {
    ip: name,
    checkServerIdentity: (_, certificate: PeerCertificate) => checkServerIdentity(name, certificate),
  };
}
