/** The arguments that Node.js takes as binary data. */
export type Data = string | ArrayBuffer | ArrayBufferView;

/** The result shares its memory with `data`, unless that is a string. */
export function bytesOf(data: Data, encoding = ''): Buffer {
  if (typeof data === 'string') return Buffer.from(data, Buffer.isEncoding(encoding) ? encoding : 'utf8');
  return ArrayBuffer.isView(data)
    ? Buffer.from(data.buffer, data.byteOffset, data.byteLength)
    : Buffer.from(data);
}
