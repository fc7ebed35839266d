/** Citations for users. The sources also cite this project's own rules by labels such as `DESIGN D5`, which say nothing
 *  to a user, so printed text and drawings keep only the standards. Not here: the names by which the inspector and the
 *  generated pages show these rules (src/inspector/page/shared/names.js). @module */

const ownLabel = /^(?:(?:DESIGN )?D\d+|(?:DESIGN|THEOREMS) \S+)$/;

/** The standards among some citations; empty if there are none.
 *  @example
 *  standardsIn('RFC 6120 §4.4, DESIGN D1, D5'); // 'RFC 6120 §4.4' */
export const standardsIn = (spec: string | readonly string[]): string =>
  [spec]
    .flat()
    .flatMap((each) => each.split(', '))
    .filter((cited) => !ownLabel.test(cited))
    .join(', ');

/** A text, followed in parentheses by the standards among its citations, if there are any. */
export function withStandards(text: string, spec: string | readonly string[]): string {
  const standards = standardsIn(spec);
  return standards === '' ? text : `${text} (${standards})`;
}

/** A text without the labels of design rules that it has in parentheses. */
export const withoutRuleLabels = (text: string): string =>
  text.replaceAll(/ \(([^()]*)\)/g, (whole, spec: string) =>
    spec.includes('DESIGN ') ? withStandards('', spec) : whole,
  );
