/** The entry point of the worker thread of `supervised.ts`. */
import { loadPrecompiled } from '../../precompiled.ts';
import type * as CheckScript from './script.ts';

const { serve } = loadPrecompiled<typeof CheckScript>('check')?.exports ?? (await import('./serve.ts'));
serve();
