/** Citations as the generated pages show them. @module */
import { withRuleTitles } from '../../src/inspector/page/shared/names.js';

/** Replaces the label of each design rule by its name, as a link to the page of the rules.
 *  @param docs the path from the page to the folder `docs` */
export const withRuleLinks = (spec: string, docs: string): string =>
  withRuleTitles(spec, (title) => `[${title}](${docs}/explanation/design.md)`);
