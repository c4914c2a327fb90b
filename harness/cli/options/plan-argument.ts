/** Help text for the plan arguments that several commands share. */
export const PLANS_HELP =
  'plan files, directories or built-in plan names (see "faultline list plans"); defaults to the plans in the current directory';
export const PLAN_HELP =
  'plan file or built-in plan name (see "faultline list plans"); defaults to the plan in the current directory';
