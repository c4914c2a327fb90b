/** `faultline doctor`: reports which features work on this machine. */
import { Command } from 'commander';

export function doctorCommand(): Command {
  return new Command('doctor')
    .description('check which features work on this machine and suggest fixes')
    .option('--out <dir>', 'results directory to check', 'results')
    .option('--json', 'print the findings as JSON')
    .addHelpText(
      'after',
      `
Checks Node.js, CPUs, memory, the clock, resource limits, the loopback network, the results disk and the
terminal, then runs a small cluster on each host. Ends with what you can and cannot do here, and the change
that would gain most. Takes a few seconds and changes no settings.

Symbols: ✓ works, ! works with a warning, ✗ does not work, · information.
Exit codes: 0 if the process and sim hosts work, 255 otherwise.

Examples:
  faultline doctor
  faultline doctor --out /mnt/disk/results
  faultline doctor --json`,
    )
    .action(async (options: { out: string; json?: boolean }) => {
      const { doctor } = await import('./doctor.ts');
      process.exitCode = await doctor(options);
    });
}
