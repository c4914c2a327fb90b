/** The names of Unix sockets. Programs reach only those of their own run, and abstract names belong to one machine. */
import { randomBytes } from 'node:crypto';
import { AF_UNIX } from './endpoints.ts';

export class LocalNames {
  /** The inodes of the socket files that the run has created. */
  readonly ownFiles = new Set<string>();
  /** The inodes of the Unix sockets that stand in for netlink sockets, with the port that each appears to have. */
  readonly netlinkPorts = new Map<string, number>();
  readonly #prefix = `\0faultline-${randomBytes(8).toString('hex')}-`;
  readonly #realByShown = new Map<string, Buffer>();
  readonly #shownByReal = new Map<string, Buffer>();
  #automaticCount = 0;

  /** Returns an abstract address for a socket that is bound without a name, where the kernel would choose at random. */
  nextAutomatic(): Buffer {
    return Buffer.concat([
      Buffer.of(AF_UNIX, 0, 0),
      Buffer.from((++this.#automaticCount).toString(16).padStart(5, '0')),
    ]);
  }

  /** Returns the real address for an abstract one. */
  real(machine: string, address: Buffer): Buffer {
    const key = `${machine} ${address.toString('latin1')}`;
    let real = this.#realByShown.get(key);
    if (real === undefined) {
      real = Buffer.concat([Buffer.of(AF_UNIX, 0), Buffer.from(`${this.#prefix}${this.#realByShown.size}`)]);
      this.#realByShown.set(key, real);
      this.#shownByReal.set(real.toString('latin1'), address);
    }
    return real;
  }

  shown(address: Buffer): Buffer {
    return this.#shownByReal.get(address.toString('latin1')) ?? address;
  }
}
