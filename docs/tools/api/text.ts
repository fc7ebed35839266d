/** Text for the API pages, in the parts that TypeDoc renders as Markdown. @module */
import type { CommentDisplayPart, DeclarationReflection, Reflection } from 'typedoc';

/** Markdown. */
export const text = (markdown: string): CommentDisplayPart => ({ kind: 'text', text: markdown });

/** The name of an export, which leads to its page. */
export const link = (target: Reflection): CommentDisplayPart => ({
  kind: 'inline-tag',
  tag: '@linkcode',
  text: target.name,
  target,
});

/** The first sentence of what is said of an export; of a function it is said of its signature. */
export function sentenceOf({ comment, signatures }: DeclarationReflection): string {
  const summary = (comment ?? signatures?.[0]?.comment)?.summary.map((part) => part.text).join('') ?? '';
  return (/^[\s\S]*?\.(?=\s|$)/.exec(summary)?.[0] ?? summary).replaceAll(/\s+/g, ' ');
}
