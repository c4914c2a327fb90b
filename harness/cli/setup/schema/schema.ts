/** Implements `faultline schema`. */
import { z } from 'zod';
import { loadCatalogue, planJsonSchema } from '../../../plan/index.ts';
import { runVerdictSchema } from '../../../store/verdict.ts';
import { EXIT, type ExitCode } from '../../exit-codes.ts';
import { stdout } from '../../output.ts';

export async function schema(schemaName: 'plan' | 'verdict'): Promise<ExitCode> {
  const schema =
    schemaName === 'plan' ? planJsonSchema(await loadCatalogue()) : z.toJSONSchema(runVerdictSchema);
  stdout.json(schema);
  return EXIT.met;
}
