/** Loads the screens on demand, because Ink and React take half a second. */

/** Both are read at import time. React is much slower in development mode, and Ink draws no frames if `CI` is even empty. */
const IMPORT_VARIABLES = { NODE_ENV: 'production', CI: 'false', CONTINUOUS_INTEGRATION: 'false' };

export async function loadInk(): Promise<typeof import('./ink/screens.tsx')> {
  const before = Object.keys(IMPORT_VARIABLES).map((name) => [name, process.env[name]] as const);
  Object.assign(process.env, IMPORT_VARIABLES);
  try {
    return await import('./ink/screens.tsx');
  } finally {
    for (const [name, value] of before) {
      if (value === undefined) Reflect.deleteProperty(process.env, name);
      else process.env[name] = value;
    }
  }
}
