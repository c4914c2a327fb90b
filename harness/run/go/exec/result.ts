/** Judges a test that ran natively under the tracer, from the folder of its run. */
import { readChunksSync } from '../../../../history/chunks.ts';
import type { TracerEnd } from '../../../../tracer/index.ts';
import { readAssertions } from '../../command/assertion-findings.ts';
import { describeEnd } from '../../command/command-findings.ts';
import type { TracedRun } from '../../command/traced-runs.ts';
import type { TestRun } from '../engine.ts';
import { OutputBuffer } from '../output-buffer.ts';
import { testResult, type ProcessOutcome } from '../test-result.ts';

/** `timeout` is that of the tracer, and `cwd` the folder of the package. */
export function nativeTestResult(
  test: string,
  { end, folder, outputFile }: Pick<TracedRun, 'end' | 'folder' | 'outputFile'>,
  { timeout, cwd }: { readonly timeout: number; readonly cwd: string },
): Pick<TestRun, 'status' | 'reason' | 'findings' | 'skips' | 'output'> {
  const printed = readTestOutput(outputFile);
  const asserted = readAssertions(folder);
  if (end.kind === 'unsupported' && end.isSpinning !== true) {
    const findings = asserted.assertions.map((finding) => ({ ...finding, test }));
    return { status: 'unknown', reason: end.reason, output: printed, findings, skips: [] };
  }
  const output = printed + (end.kind === 'exited' ? '' : `\nfatal error: ${describeEnd(end, timeout)}\n`);
  return { output, ...testResult(test, { status: tracerEndToStatus(end), output, ...asserted }, cwd) };
}

export function readTestOutput(file: string): string {
  const output = new OutputBuffer();
  for (const chunk of readChunksSync(file)) output.append(chunk);
  return output.toString();
}

export function tracerEndToStatus(end: TracerEnd): ProcessOutcome['status'] {
  if (end.kind === 'unsupported') return 'hung';
  return end.kind === 'exited' && end.code === 0 ? 'exited' : 'failed';
}
