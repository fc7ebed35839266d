/** An ESLint rule: a line has at most 120 columns. ESLint's own `max-len` is deprecated, and can only exempt every line
 *  that has a string. Not here: which files are exempt (eslint.config.js). @module */

const maxColumns = 120;

/** The name that a chain of calls begins with: `test` in `test.each(rows)`. */
const rootName = (node) => (node === undefined ? '' : (node.name ?? rootName(node.callee ?? node.object)));

/** Text that can't be broken without changing it or making it hard to find is exempt: a regular expression, the title
 *  of a test, the lines of a template that has line breaks, and the line of an `@example` that ends with its result.
 *  @type {import('eslint').Rule.RuleModule} */
export const lineLength = {
  meta: {
    type: 'layout',
    schema: [],
    messages: { tooLong: `This line has {{columns}} columns; at most ${maxColumns} are allowed.` },
  },
  create(context) {
    const { sourceCode } = context;
    const exempt = new Set();
    const exemptLinesOf = ({ loc }) => {
      for (let line = loc.start.line; line <= loc.end.line; line += 1) exempt.add(line);
    };
    return {
      'Literal[regex]': exemptLinesOf,
      TemplateElement(node) {
        if (node.value.raw.includes('\n')) exemptLinesOf(node);
      },
      CallExpression({ callee, arguments: [title] }) {
        const isText = title?.type === 'Literal' || title?.type === 'TemplateLiteral';
        if (isText && ['test', 'it', 'describe'].includes(rootName(callee))) exemptLinesOf(title);
      },
      'Program:exit'() {
        sourceCode.lines.forEach((text, index) => {
          const [line, columns] = [index + 1, [...text].length];
          if (columns <= maxColumns || exempt.has(line) || /^\s*\* .*; \/\/ /.test(text)) return;
          context.report({ loc: { line, column: maxColumns }, messageId: 'tooLong', data: { columns } });
        });
      },
    };
  },
};
