/** The scroll position of a list: either a fixed offset, or following the end as the list grows. */
export type Scroll = { readonly kind: 'follow' } | { readonly kind: 'at'; readonly top: number };

export const FOLLOW_END: Scroll = { kind: 'follow' };
export const AT_TOP: Scroll = { kind: 'at', top: 0 };

/** Returns the index of the first visible item, for a list of `length` items in `height` rows. */
export function firstVisibleIndex(scroll: Scroll, length: number, height: number): number {
  const last = Math.max(0, length - height);
  return scroll.kind === 'follow' ? last : Math.max(0, Math.min(scroll.top, last));
}

/** Returns the new position, or undefined if `key` is not a scroll key. Scrolling to the end resumes following. */
export function applyScrollKey(
  scroll: Scroll,
  key: string,
  length: number,
  height: number,
): Scroll | undefined {
  const top = firstVisibleIndex(scroll, length, height);
  const page = Math.max(1, height - 1);
  const to: Readonly<Record<string, number>> = {
    up: top - 1,
    down: top + 1,
    pageup: top - page,
    pagedown: top + page,
    home: 0,
    end: length,
  };
  const target = to[key];
  if (target === undefined) return undefined;
  return target >= length - height && target >= top ? FOLLOW_END : { kind: 'at', top: Math.max(0, target) };
}
