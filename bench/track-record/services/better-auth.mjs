// better-auth with its plugin for organizations. Passwords are not hashed, because hashing would take most of the run.
import { createServer } from 'node:http';
import { betterAuth } from 'better-auth';
import { getMigrations } from 'better-auth/db/migration';
import { toNodeHandler } from 'better-auth/node';
import { organization } from 'better-auth/plugins';
import pg from 'pg';

const unhashed = {
  hash: (password) => Promise.resolve(password),
  verify: ({ hash, password }) => Promise.resolve(hash === password),
};
const settings = {
  baseURL: 'http://app:3000',
  database: new pg.Pool({ host: 'db', user: 'postgres' }),
  emailAndPassword: { enabled: true, password: unhashed },
  plugins: [organization()],
  rateLimit: { enabled: false },
  secret: 'x'.repeat(32),
};

if (process.argv[2] === 'migrate') {
  const { runMigrations } = await getMigrations(settings);
  await runMigrations();
  await settings.database.end();
} else {
  createServer(toNodeHandler(betterAuth(settings))).listen(3000);
}
