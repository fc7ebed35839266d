/** The shape of the files in `page/sections`, each of which has the cited sections of one document. @module */

/** A paragraph, or a table whose first row is its head. */
export type Block = { readonly p: string } | { readonly table: readonly (readonly string[])[] };

export interface Section {
  readonly title: string;
  /** Where a XEP's section begins on the publisher's page. That of an RFC follows from its number. */
  readonly anchor?: string;
  /** Only this project's own decisions have their text here. */
  readonly text?: readonly Block[];
}

export interface SectionFile {
  readonly document: string;
  readonly title: string;
  /** By their numbers. */
  readonly sections: Readonly<Record<string, Section>>;
}
