/** Access to the linear memory of a WebAssembly instance. Addresses arrive as signed 32-bit integers. */
export class GuestMemory {
  readonly #memory: () => { readonly buffer: ArrayBuffer };

  constructor(memory: () => { readonly buffer: ArrayBuffer }) {
    this.#memory = memory;
  }

  /** The view is valid only until the guest runs again, because the memory can grow. */
  bytes(address: number, length: number): Buffer {
    return Buffer.from(this.#memory().buffer, address >>> 0, length >>> 0);
  }

  /** Returns the buffer of an `iovec`. Go passes exactly one to each call. */
  iovecBuffer(address: number): Buffer {
    const fields = this.bytes(address, 8);
    return this.bytes(fields.readUInt32LE(0), fields.readUInt32LE(4));
  }

  /** Stores a result and returns the WASI code for success. */
  storeResult32(address: number, value: number): 0 {
    this.bytes(address, 4).writeUInt32LE(value);
    return 0;
  }

  storeResult64(address: number, value: number | bigint): 0 {
    this.bytes(address, 8).writeBigUInt64LE(BigInt(value));
    return 0;
  }
}
