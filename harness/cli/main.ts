#!/usr/bin/env node
import { builtModule } from '../../platform/node/built.ts';
import type * as Precompiled from '../../platform/node/precompiled.ts';

const startupModule = builtModule(import.meta.url, 'start');
// For a small history, loading the program takes longer than checking it, so `check` starts from a code cache.
if (process.argv[2] === 'check') {
  const loader = (await import(
    builtModule(import.meta.url, '../../platform/node/precompiled').href
  )) as typeof Precompiled;
  // Help and usage errors run too little code to make a useful cache.
  const isHelp = process.argv.includes('--help') || process.argv.includes('-h');
  await loader.runPrecompiled(startupModule, (exitCode) => exitCode <= 2 && !isHelp);
} else await import(startupModule.href);
