import { defineSystem } from 'faultline';
import { startEditor } from './hocuspocus-node.mjs';

export default defineSystem(async ({ id }) => ({ operations: await startEditor(id, 'n1') }));
