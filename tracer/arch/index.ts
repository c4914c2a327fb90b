import type { Architecture } from './architecture.ts';
import { x86_64 } from './x86-64/index.ts';

export const arch: Architecture = x86_64;
export { javaMachine } from './x86-64/java.ts';
export { operands } from './x86-64/operands.ts';
