/** `faultline schema [plan|verdict]`: prints a JSON Schema for editors and for programs that read verdicts. */
import { Argument, Command } from 'commander';

export function schemaCommand(): Command {
  return new Command('schema')
    .description('print the JSON Schema for plans or for verdict.json')
    .addArgument(new Argument('[what]', 'schema to print').choices(['plan', 'verdict']).default('plan'))
    .addHelpText(
      'after',
      '\nExamples:\n  faultline schema > plans/plan.schema.json\n  faultline schema verdict',
    )
    .action(async (schemaName: 'plan' | 'verdict') => {
      const { schema } = await import('./schema.ts');
      process.exitCode = await schema(schemaName);
    });
}
