/** Tests the port to arm64. Run it in the folder of build-programs.sh, with a pattern to select checks by name. */
await import('./tracer-checks.mjs');
await import('./clock-checks.mjs');
await import('./command-checks.mjs');
