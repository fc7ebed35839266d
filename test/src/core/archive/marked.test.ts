/** The text in which a stored message is sent, once its archive has let go of it. @module */
import { expect, test } from 'vitest';
import type { BareJid } from '../../../../machines/vocabulary.ts';
import { textOf } from '../../../../src/core/archive/marked.ts';
import type { Kernel } from '../../../../src/core/kernel/kernel.ts';

const kernel = { config: { domain: 'verona.test' } } as Kernel;

test.each([
  ['no stamp', '<body>x</body>'],
  ['the namespace in its text', '<body>urn:xmpp:delay</body>'],
  ['a stamp', '<body>x</body><delay xmlns="urn:xmpp:delay" stamp="2026-01-01T00:00:00Z"/>'],
])('a stored message with %s is sent with one delay stamp (XEP-0160 §3)', (_, children) => {
  const stored = { sequence: 1, at: 0, xml: `<message>${children}</message>` };
  const text = textOf(kernel, 'juliet@verona.test' as BareJid, stored);
  expect(text.match(/<delay /g)).toHaveLength(1);
});
