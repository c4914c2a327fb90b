#!/usr/bin/env node
import { builtModule, precompiled } from '../built.ts';
import type * as CheckScript from './check/script.ts';

// For a small history, loading the program takes longer than checking, so `check` has a precompiled copy.
const script = process.argv[2] === 'check' && precompiled<typeof CheckScript>('check');
if (script) script.exports.start();
else await import(builtModule(import.meta.url, 'start').href);
