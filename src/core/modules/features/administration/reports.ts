/** Reports of spam and abuse, which a user attaches to a block, go to the administrators as chat messages.
 *  Spec: XEP-0377. Not here: the block itself (../blocking.ts). @module */
import { Element, parse } from 'ltx';
import type { BareJid } from '../../../../../machines/vocabulary.ts';
import { importedNumber } from '../../../archive/lookup.ts';
import { idsOf } from '../../../archive/marked.ts';
import { pageLengthOf } from '../../../config/config.ts';
import { audit } from '../../../kernel/audit.ts';
import type { Kernel } from '../../../kernel/kernel.ts';
import { perCore } from '../../../kernel/per-core.ts';
import { HourlyQuota } from '../../../support/quota.ts';
import { parseJid } from '../../../stanzas/jid.ts';
import type { Jid } from '../../../stanzas/jid.ts';
import { childElements } from '../../../stanzas/stanza.ts';
import { StoreFailure, ask } from '../../../store/task.ts';
import type { Task } from '../../../store/task.ts';
import { NS } from '../../../xml/namespaces.ts';

/** Reports of one account that are passed on in an hour, so that reports are no way to flood the administrators. */
const reportsPerHour = 20;
const mostCharacters = 1_000;
const mostMessages = 3;

const quotaOf = perCore(() => new HourlyQuota(reportsPerHour));

/** Passes on the reports in a `<block/>` that has been carried out. */
export function* forwardReports(kernel: Kernel, reporter: Jid, block: Element): Task {
  const { admins = [] } = kernel.config;
  for (const item of childElements(block)) {
    const report = item.getChild('report', NS.reporting);
    const reported = parseJid(item.attrs.jid ?? '');
    if (report === undefined || reported === undefined) continue;
    if (!quotaOf(kernel).take(reporter.bare, kernel.at)) return;
    const address = reported.full ?? reported.bare;
    const reason = report.attrs.reason === 'urn:xmpp:reporting:spam' ? 'spam' : 'abuse';
    audit(kernel, reporter, { action: `report-${reason}`, targets: [address] });
    const comment = report.getChildText('text') ?? '';
    const ending = comment === '' ? '.' : `: ${quoted(comment)}`;
    const lines = [`${reporter.bare} has reported ${address} for ${reason}${ending}`];
    for (const { attrs } of report.getChildren('stanza-id', NS.stanzaIds).slice(0, mostMessages)) {
      const { by = '', id = '' } = attrs;
      const body =
        parseJid(by)?.bare === reporter.bare ? yield* bodyOf(kernel, reporter.bare, id, reported) : undefined;
      const name = `Message ${quoted(id)}`;
      lines.push(body === undefined ? `${name} in the archive of ${quoted(by)}` : `${name}: ${quoted(body)}`);
    }
    const text = lines.join('\n');
    for (const to of admins) kernel.submit(new Element('message', { to, type: 'chat' }).c('body').t(text).root());
  }
}

/** The body of a message in a user's archive. One of another sender is left out, or a report could blame anybody for
 *  it. */
function* bodyOf(kernel: Kernel, owner: BareJid, id: string, sender: Jid): Task<string | undefined> {
  if (kernel.config.archive === undefined) return undefined;
  try {
    const number = idsOf(kernel, owner).numberOf(id) ?? (yield* importedNumber(owner, id));
    if (number === undefined) return undefined;
    const range = { ids: [number], isLast: false, limit: 1, maxLength: pageLengthOf(kernel.config) };
    const [found] = (yield* ask({ op: 'archive.read', owner, ...range }))?.messages ?? [];
    const message = found && parse(found.xml);
    const from = parseJid(message?.attrs.from ?? '');
    const isOfSender = [from?.full, from?.bare, from?.domain].includes(sender.full ?? sender.bare);
    return (isOfSender && message?.getChildText('body')) || undefined;
  } catch (failure) {
    // The block has been carried out, and the id alone is a report too.
    if (failure instanceof StoreFailure) return undefined;
    throw failure;
  }
}

/** On one line and in quotation marks, a user's text can't pass for a further message of the server. */
const quoted = (text: string): string =>
  JSON.stringify(Array.from(text.replace(/\s+/g, ' ').trim()).slice(0, mostCharacters).join(''));
