/** `faultline validate PLAN...`: checks plans without running them. */
import { Command } from 'commander';
import type { ValidateCliOptions } from './validate.ts';
import { addOverrideOptions } from '../../options/overrides.ts';
import { PLANS_HELP } from '../../options/plan-argument.ts';

export function validateCommand(): Command {
  const command = new Command('validate')
    .description('check plans for errors without running them')
    .argument('[plan...]', PLANS_HELP)
    .option('--resolved', 'print each plan with every default filled in')
    .option('--json', 'print the plans and their errors as JSON');
  return addOverrideOptions(command)
    .addHelpText(
      'after',
      '\nExamples:\n  faultline validate plans/*.yaml\n  faultline validate plans/raft-kv.yaml --resolved',
    )
    .action(async (planArguments: string[], options: ValidateCliOptions) => {
      const { validate } = await import('./validate.ts');
      process.exitCode = await validate(planArguments, options);
    });
}
