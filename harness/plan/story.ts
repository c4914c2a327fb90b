/** The comment at the top of a plan. `list` shows its first sentence, and a scene's run and views show all of it. */

export function leadingComment(text: string): string {
  const lines = text.replace(/^\uFEFF/, '').split(/\r?\n/);
  const end = lines.findIndex((line) => !line.startsWith('#'));
  const remark = lines.slice(0, end).filter((line) => !line.includes('yaml-language-server'));
  return remark
    .map((line) => line.replace(/^#+\s*/, ''))
    .join(' ')
    .replaceAll(/\s+/g, ' ')
    .trim();
}
