/** What `waystate check` finds. @module */

/** One result. After an error the server does not start, or users can't reach it; after a warning it works. */
export type Finding =
  | { readonly level: 'ok'; readonly text: string }
  | { readonly level: 'warning' | 'error'; readonly text: string; readonly fix?: string };

export const ok = (text: string): Finding => ({ level: 'ok', text });

/** @param fix what to do, unless the text says so */
export const warning = (text: string, fix?: string): Finding => ({ level: 'warning', text, ...(fix && { fix }) });

/** @param fix what to do, unless the text says so */
export const error = (text: string, fix?: string): Finding => ({ level: 'error', text, ...(fix && { fix }) });

/** The findings, or one that says what is in order if there are none. */
export const orOk = (findings: readonly Finding[], text: string): readonly Finding[] =>
  findings.length > 0 ? findings : [ok(text)];

/** The code of a failed system call, or else the message. */
export const causeOf = (failure: unknown): string =>
  (failure as NodeJS.ErrnoException).code ?? (failure as Error).message;
