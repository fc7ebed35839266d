/** Replaces the named entities in XML that is about to be sent. Java's parser ends a document at the 100,001st, and a
 *  stream is one document; character references don't count. Stored XML keeps its entities, so a search in it has one
 *  form to look for. Spec: RFC 6120 §11.1; XML 1.0 §2.4, §4.1, §4.6. @module */

const REFERENCES: Readonly<Record<string, string>> = {
  '&amp;': '&#38;',
  '&apos;': '&#39;',
  '&gt;': '&#62;',
  '&lt;': '&#60;',
  '&quot;': '&#34;',
};

/** A CDATA section is matched so that it is skipped: what looks like an entity there is none. */
const ENTITY = /&(?:amp|apos|gt|lt|quot);|<!\[CDATA\[.*?\]\]>/gs;
const BRACKET = /[<>]/g;

/** The same element without named entities. A `>` in text is written as it is, unless it would complete `]]>`. In an
 *  attribute it stays a reference, for those who take the first `>` for the end of a tag. */
export const withoutEntities = (xml: string): string => (xml.includes('&') ? replaced(xml) : xml);

function replaced(xml: string): string {
  // The position of the next bracket is cached, or each `&gt;` in a long run would search the rest of the run.
  let bracket = -1;
  return xml.replace(ENTITY, (entity: string, at: number) => {
    if (entity === '&gt;' && !xml.endsWith(']]', at)) {
      if (bracket < at) {
        BRACKET.lastIndex = at;
        bracket = BRACKET.exec(xml)?.index ?? xml.length;
      }
      if (xml[bracket] === '<') return '>';
    }
    return REFERENCES[entity] ?? entity;
  });
}
