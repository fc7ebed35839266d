/** Reports of spam and abuse, which a user attaches to a block, go to the administrators as chat messages.
 *  Spec: XEP-0377. Not here: the block itself (../blocking.ts). @module */
import { Element } from 'ltx';
import { audit } from '../../kernel/audit.ts';
import type { Kernel } from '../../kernel/kernel.ts';
import { HourlyQuota } from '../../quota.ts';
import { parseJid } from '../../stanzas/jid.ts';
import type { Jid } from '../../stanzas/jid.ts';
import { childElements } from '../../stanzas/stanza.ts';
import { NS } from '../../xml/namespaces.ts';

/** Reports of one account that are passed on in an hour, so that reports are no way to flood the administrators. */
const reportsPerHour = 20;
const mostCharacters = 1_000;

const quotas = new WeakMap<Kernel, HourlyQuota>();

/** Passes on the reports in a `<block/>` that has been carried out. */
export function forwardReports(kernel: Kernel, reporter: Jid, block: Element): void {
  const { admins = [] } = kernel.config;
  for (const item of childElements(block)) {
    const report = item.getChild('report', NS.reporting);
    const reported = parseJid(item.attrs.jid ?? '');
    if (report === undefined || reported === undefined) continue;
    const quota = quotas.get(kernel) ?? new HourlyQuota(reportsPerHour);
    quotas.set(kernel, quota);
    if (!quota.take(reporter.bare, kernel.at)) return;
    const address = reported.full ?? reported.bare;
    const reason = report.attrs.reason === 'urn:xmpp:reporting:spam' ? 'spam' : 'abuse';
    audit(kernel, reporter, `report-${reason}`, [address]);
    const comment = Array.from(report.getChildText('text') ?? '')
      .slice(0, mostCharacters)
      .join('');
    const ending = comment === '' ? '.' : `: ${quoted(comment)}`;
    const text = `${reporter.bare} has reported ${address} for ${reason}${ending}`;
    for (const to of admins) kernel.submit(new Element('message', { to, type: 'chat' }).c('body').t(text).root());
  }
}

/** On one line and in quotation marks, a user's comment can't pass for a further message of the server. */
const quoted = (comment: string): string => JSON.stringify(comment.replace(/\s+/g, ' ').trim());
