import type { Diagnosis } from '../../../platform/os/availability.ts';

/** One result of the machine diagnostics, printed as a line with an optional hint. */
export interface Diagnostic extends Pick<Diagnosis, 'isUsable' | 'limits'> {
  /** Name of the item that was checked. */
  readonly name: string;
  /** `poor`: works, but worse than it could. `missing`: does not work. `note`: for information only. */
  readonly state: 'ok' | 'poor' | 'missing' | 'note';
  /** Description of the result, with measurements. */
  readonly found: string;
  /** How to fix the problem, if there is one. */
  readonly hint?: string;
  /** Whether a host requires this item. */
  readonly needed?: boolean;
}

/** Checks one item or a few related items. Problems should be reported as findings, not by rejecting. */
export type DiagnosticCheck = () => Promise<readonly Diagnostic[]>;

export interface Section {
  readonly title: string;
  readonly findings: readonly Diagnostic[];
}

/** Runs a check and converts a thrown error to a finding, which is `missing` if `needed` and otherwise `poor`. */
export async function runDiagnostic(
  name: string,
  diagnosticCheck: DiagnosticCheck,
  needed: boolean,
): Promise<readonly Diagnostic[]> {
  try {
    return await diagnosticCheck();
  } catch (error) {
    const reason = error instanceof Error ? error.message.split('\n')[0]! : String(error);
    const found = `could not be checked: ${reason}`;
    const hint = 'please report it, with the output of "node --version" and "uname -a"';
    return [{ name, state: needed ? 'missing' : 'poor', found, hint, needed }];
  }
}
