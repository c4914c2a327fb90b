import type { Architecture } from './architecture.ts';
import { arm64 } from './arm64/index.ts';
import { operands as arm64Operands } from './arm64/operands.ts';
import type { OperandReader } from './operand-reader.ts';
import { x86_64 } from './x86-64/index.ts';
import { operands as x86_64Operands } from './x86-64/operands.ts';

/** On any other processor the tracer is refused, because `arch.id` differs from `process.arch`. */
export const arch: Architecture = process.arch === 'arm64' ? arm64 : x86_64;
export const operands: OperandReader = arch === arm64 ? arm64Operands : x86_64Operands;
export { javaMachine } from './x86-64/java.ts';
