/** Import the program inside the error handler, so that load failures are reported too. */
import { guarded } from './guard.ts';

guarded(async () => (await import('./program.ts')).main());
