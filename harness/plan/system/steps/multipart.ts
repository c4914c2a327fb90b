/** Writes a form as `multipart/form-data` (RFC 7578). */

export const isMultipart = (type: string | undefined): type is string =>
  /^\s*multipart\/form-data\s*(;|$)/i.test(type ?? '');

/** Keeps a boundary that `type` names. Its own is not random, so that a replay sends the same bytes. */
export function multipartOf(
  fields: readonly (readonly [name: string, value: string])[],
  type: string,
): { readonly type: string; readonly body: string } {
  const [, quoted, bare] = /;\s*boundary=(?:"([^"]+)"|([^\s;]+))/i.exec(type) ?? [];
  const given = quoted ?? bare;
  let boundary = given ?? 'faultline-form-boundary';
  for (let count = 0; given === undefined && fields.some(([, value]) => value.includes(boundary)); count++)
    boundary = `faultline-form-${count}-boundary`;

  const parts = fields.map(
    ([name, value]) =>
      `--${boundary}\r\nContent-Disposition: form-data; name="${name.replaceAll(/["\r\n]/g, encodeURIComponent)}"\r\n\r\n${value}\r\n`,
  );
  return {
    type: given === undefined ? `${type.replace(/[\s;]+$/, '')}; boundary=${boundary}` : type,
    body: `${parts.join('')}--${boundary}--\r\n`,
  };
}
