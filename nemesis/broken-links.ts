/** A link that is currently cut or shaped. */
import type { CutMode, Link, NemesisHost, Shape } from './host.ts';
import { linkKey } from './link-table.ts';

export interface BrokenLink {
  readonly link: Link;
  /** `cut` is undefined if the link is not cut, and `shape` if the link is not shaped. */
  readonly cut?: CutMode;
  readonly shape?: Shape;
}

/** Wraps `host` to call `onChange` with all broken links after each successful cut, heal or shape. */
export function reportBrokenLinks(
  host: NemesisHost,
  onChange: (links: readonly BrokenLink[]) => void,
): NemesisHost {
  const broken = new Map<string, BrokenLink>();
  const change = (links: readonly Link[], transform: (before: BrokenLink) => BrokenLink): void => {
    for (const link of links) {
      const key = linkKey(link);
      const now = transform(broken.get(key) ?? { link });
      if (now.cut === undefined && now.shape === undefined) broken.delete(key);
      else broken.set(key, now);
    }
    onChange([...broken.values()]);
  };
  return {
    ...host,
    async cut(links, mode) {
      await host.cut(links, mode);
      change(links, ({ link, shape }) => ({ link, cut: mode, ...(shape && { shape }) }));
    },
    async heal(links) {
      await host.heal(links);
      change(links, ({ link, shape }) => ({ link, ...(shape && { shape }) }));
    },
    async shape(links, shape) {
      await host.shape(links, shape);
      change(links, ({ link, cut }) => ({ link, ...(cut && { cut }), ...(shape && { shape }) }));
    },
  };
}
