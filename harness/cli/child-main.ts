/** Runs a command for a test's `explore()`. A test runner may kill the test's process, so the command ends with its parent. */
process.on('disconnect', () => process.kill(process.pid, 'SIGTERM'));
process.channel?.unref();

await import('./start.ts');
