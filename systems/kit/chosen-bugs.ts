/** Selection of a system's seeded bugs. */
import type { SystemConfig } from '../contract.ts';

/** Returns `names` as a set of bugs. Throws if a name is not in `knownBugs`. */
export function chosenBugs<Bug extends string>(
  system: string,
  knownBugs: { readonly [bug in Bug]: string },
  names: SystemConfig['bugs'],
): ReadonlySet<Bug> {
  const all = Object.keys(knownBugs) as Bug[]; // the keys of `knownBugs` are declared as `Bug`
  return new Set(
    names.map((name) => {
      const bug = all.find((one) => one === name);
      if (bug === undefined) throw new Error(`${system} has no seeded bug '${name}'`);
      return bug;
    }),
  );
}
