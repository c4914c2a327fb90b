/**
 * npm runs this script after installing in a checkout, before packing, and when it installs from a git URL. It builds
 * all that the package contains, and first installs the build tools if they are missing.
 *
 * It is the script `postprepare` and `prepack`. As `prepare`, it would make npm 11 ask everybody who installs from a git
 * URL to approve an install script.
 */
import { execSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from './paths.js';

// Standard output is left to `npm pack`, which prints the name of the tarball there.
const run = (command) => execSync(command, { cwd: ROOT, stdio: ['ignore', process.stderr, 'inherit'] });

// The options override those of the outer command, which npm passes on in the environment.
if (!existsSync(join(ROOT, 'node_modules', 'rolldown')))
  run(
    'npm ci --ignore-scripts --include=dev --include=optional --no-dry-run --no-global --location=project --prefix=.',
  );
run('npm run --silent build');
run('npm run --silent build:types');
