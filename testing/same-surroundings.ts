/** Removes the variables that change Faultline's output or behavior. A test that needs one sets it itself. */
delete process.env['CI'];
delete process.env['FAULTLINE_QUEUE'];
delete process.env['FORCE_COLOR'];
delete process.env['GITHUB_ACTIONS'];
delete process.env['GITHUB_STEP_SUMMARY'];
