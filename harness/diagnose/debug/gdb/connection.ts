/** The framing of gdb's remote protocol: `$packet#checksum`. Strings hold one byte in each character. */
import type { Socket } from 'node:net';

const INTERRUPT_BYTE = '\u0003';
/** A packet, or a single byte outside one: an acknowledgement or an interrupt. */
const PACKET_OR_BYTE = /^(?:\$([^#]*)#..|[^$])/s;

export const toHex = (bytes: string | Buffer): string => Buffer.from(bytes).toString('hex');
export const fromHex = (hex: string): string => Buffer.from(hex, 'hex').toString();
/** Parses numbers such as `7ffe10,40`. */
export const hexNumbers = (text: string): number[] => text.split(',').map((part) => parseInt(part, 16));

/** Encodes binary data for a reply. */
export function escapeBinary(bytes: Buffer): string {
  return bytes
    .toString('latin1')
    .replaceAll(/[#$}*]/g, (byte) => `}${String.fromCharCode(byte.charCodeAt(0) ^ 0x20)}`);
}

export class Connection {
  /** Whether each packet is acknowledged. gdb turns this off on a reliable connection. */
  isAckEnabled = true;
  readonly #socket: Socket;
  readonly #packets: string[] = [];
  #wakeReader = (): void => undefined;

  constructor(socket: Socket, onInterrupt: () => void) {
    this.#socket = socket;
    let unread = '';
    socket.setEncoding('latin1').on('error', () => undefined);
    socket.on('data', (text: string) => {
      unread += text;
      for (
        let token;
        (token = PACKET_OR_BYTE.exec(unread)) !== null;
        unread = unread.slice(token[0].length)
      ) {
        if (token[0] === INTERRUPT_BYTE) onInterrupt();
        if (token[1] === undefined) continue;
        if (this.isAckEnabled) socket.write('+');
        this.#packets.push(token[1]);
      }
      this.#wakeReader();
    });
    socket.on('close', () => {
      onInterrupt();
      this.#wakeReader();
    });
  }

  /** Resolves with undefined once gdb has disconnected. */
  async receive(): Promise<string | undefined> {
    while (this.#packets.length === 0 && !this.#socket.destroyed)
      await new Promise<void>((resolve) => (this.#wakeReader = resolve));
    return this.#packets.shift();
  }

  send(packet: string): void {
    let sum = 0;
    for (let at = 0; at < packet.length; at++) sum += packet.charCodeAt(at);
    this.#socket.write(`$${packet}#${(sum & 0xff).toString(16).padStart(2, '0')}`, 'latin1');
  }

  /** Shows a line in gdb's console. Allowed while the program runs, and in answer to `monitor`. */
  print(line: string): void {
    this.send(`O${toHex(`${line}\n`)}`);
  }
}
