/** Hints for the errors that a program meets only under Faultline. Each function returns one hint or none. */

/** How TLS libraries refuse a certificate because of the date. */
const CERTIFICATE_DATE = /CERT_HAS_EXPIRED|CERT_NOT_YET_VALID|certificate[\w :]*(?:expired|not yet valid)/i;

/** `now` is the time on the run's clock, in ms since 1970. */
export function certificateHint(errors: string, now: number): readonly string[] {
  if (!CERTIFICATE_DATE.test(errors)) return [];
  const day = new Date(now).toISOString().slice(0, 10);
  return [
    `a certificate is not valid on ${day}, the date of this run; on lockstep, set \`date: today\` in the plan`,
  ];
}

export function addressHint(errors: string): readonly string[] {
  return errors.includes('ECONNREFUSED')
    ? ['each node has its own address: check the port, and listen on {ip} or 0.0.0.0, not only on localhost']
    : [];
}
