/**
 * Delta debugging (Zeller and Hildebrandt, "Simplifying and isolating failure-inducing input", 2002). Removes items
 * while `fails` stays true, first in large chunks and finally one by one. If `fails` is reliable, no single item can be
 * removed from the result.
 *
 * `finest` is the smallest chunk size to try. Above 1, the result need not be minimal.
 *
 * Chunks are tried from the end, since later events in a run cannot affect earlier ones.
 */
export async function ddmin<T>(
  items: readonly T[],
  fails: (keptItems: readonly T[]) => Promise<boolean>,
  { finest = 1 } = {},
): Promise<readonly T[]> {
  if (items.length === 0 || (await fails([]))) return [];
  let keptItems = items;
  for (let size = Math.ceil(keptItems.length / 2); size >= finest && keptItems.length > 1;) {
    let removed = false;
    for (let end = keptItems.length; end > 0; end -= size) {
      const rest = [...keptItems.slice(0, Math.max(0, end - size)), ...keptItems.slice(end)];
      if (rest.length === 0 || !(await fails(rest))) continue;
      keptItems = rest;
      removed = true;
    }
    // A removal can make other items removable, so repeat at size 1 until nothing changes.
    if (size > 1 || !removed) size = Math.floor(size / 2);
  }
  return keptItems;
}
