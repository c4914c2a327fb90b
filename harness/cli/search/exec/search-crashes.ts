/** Implements `faultline exec --faults`. It leaves the user's files as they are. */
import { resolve } from 'node:path';
import { withCrashCauses } from '../../../campaign/tests/crash-causes.ts';
import { runTestCampaign } from '../../../campaign/tests/test-campaign.ts';
import type { TestCampaignSettings } from '../../../campaign/tests/test-settings.ts';
import { whileWaiting } from '../../../campaign/waiting.ts';
import type { TestSpec } from '../../../run/command/test-subject.ts';
import { openCrashSubject } from '../../../run/crash/subject.ts';
import { updateLatestLink } from '../../../store/run-folder.ts';
import {
  crashSearchJson,
  crashSearchLines,
  findingsByCause,
} from '../../../views/terminal/campaign/crash-search-lines.ts';
import { createTestProgress } from '../../../views/terminal/campaign/test-progress.ts';
import { crashLines } from '../../../views/terminal/crash-lines.ts';
import type { ExitCode } from '../../exit-codes.ts';
import type { SeedOptions } from '../../options/seed-options.ts';
import { humanOutput, stderr, stdout } from '../../output.ts';
import { finishTestCampaign } from '../test-campaign.ts';
import { formatExecCommand } from './rerun-command.ts';

export async function searchCrashes(
  spec: Extract<TestSpec, { command: 'exec' }>,
  settings: TestCampaignSettings,
  options: SeedOptions,
  signal: AbortSignal,
): Promise<ExitCode> {
  const output = humanOutput(options.json);
  const opening = createTestProgress(stderr, output.line, { unit: 'state' });
  const subject = await whileWaiting(
    'recording the command',
    opening,
    openCrashSubject(spec, { ...settings, signal, onNote: opening.onNote }),
  );
  return runTestCampaign(subject, settings, {
    signal,
    listener: createTestProgress(stderr, output.line, { unit: 'state', duration: settings.for }),
    rerunCommand: ({ seed }) => formatExecCommand(spec.argv, seed, { ...options, ...spec.settings }),
    notes: () => [],
    onRun() {},
    onReport() {},
    examine: (report) =>
      Promise.resolve({ report: withCrashCauses(report, ({ explanation }) => crashLines(explanation)) }),
    publish(campaign) {
      const first = findingsByCause(campaign.report)[0]?.[0]?.failures[0]?.folder;
      if (first !== undefined) updateLatestLink(resolve(settings.out), resolve(first));
      output.lines(crashSearchLines(campaign.report));
      if (options.json === true) stdout.json(crashSearchJson(spec.argv, campaign));
      return finishTestCampaign(campaign, subject, settings, options);
    },
  }).finally(subject.close);
}
