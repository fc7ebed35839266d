/** Turns those of Openfire's properties into settings that say who has access. Not here: groups (groups.ts). @module */
import { prepareDomainpart } from '../../core/stanzas/jid.ts';
import { addAdmin } from '../collect/groups.ts';
import type { Setting } from '../settings.ts';
import type { Groups } from './groups.ts';
import type { Source } from './source.ts';

export const boshSetting: Setting = {
  key: 'bosh.enabled',
  value: true,
  reason: 'Web pages reach Openfire by BOSH, at /http-bind. Leave this out if you have none.',
};

/** Java reads every text but `true`, in any case, as false. */
const isTrue = (value: string): boolean => value.toLowerCase() === 'true';

export function readSettings(source: Source, groups: Groups): void {
  readAdmins(source, groups);
  readFederation(source);
  const { collector, tables, properties } = source;
  if (isTrue(properties.get('httpbind.enabled') ?? 'true')) collector.settings.push(boshSetting);
  if (isTrue(properties.get('xmpp.auth.anonymous') ?? 'false'))
    collector.settings.push({
      key: 'auth.anonymous',
      value: true,
      reason: 'Openfire lets in clients without an account.',
    });
  for (const { name = '', propvalue = '' } of tables.rows('ofmucserviceprop')) {
    // Despite its name, `create.anyone` restricts who may create a room.
    if (name === 'create.anyone' && isTrue(propvalue))
      collector.tally.warn('Openfire let only some users create rooms. To restrict that here, set rooms.creators.');
    else if (name === 'sysadmin.jid' && propvalue !== '')
      collector.tally.warn('These were owners of all rooms, and now have only their own affiliations:', propvalue);
    else collector.tally.skip('other record', "a setting of Openfire's service for rooms", name);
  }
  if (['login.allowed', 'login.blocked'].some((key) => properties.get(`xmpp.client.${key}`) !== undefined))
    collector.tally.warn('Openfire let clients log in only from some IP addresses. Use a firewall for that.');
}

function readAdmins(source: Source, groups: Groups): void {
  const { collector, properties } = source;
  const provider = source.providerOf('admin');
  const group = properties.get('provider.group.groupBasedAdminProvider.groupName') ?? 'openfire-administrators';
  const listed = properties.get('admin.authorizedJIDs')?.split(',');
  const admins =
    provider === undefined
      ? (listed ?? [collector.account('admin', collector.options.domain)].filter((admin) => source.has(admin)))
      : provider === 'GroupBasedAdminProvider'
        ? groups.get(group)
        : undefined;
  if (admins === undefined)
    return collector.tally.warn(`Openfire took its administrators from ${provider}. Name them in the key admins.`);
  for (const admin of admins) {
    const account = source.accountAt(admin.trim());
    if (source.has(account)) addAdmin(collector, account);
    else collector.tally.skip('other record', 'an administrator who has no account here', admin);
  }
}

function readFederation({ collector, tables, properties }: Source): void {
  const advise = (key: string, value: unknown, reason: string): void =>
    void collector.settings.push({ key: `s2s.${key}`, value, reason });
  const isWhitelist = properties.get('xmpp.server.permission') === 'whitelist';
  const rows = [...tables.rows('ofremoteserverconf')];
  const domains = rows
    .filter(({ permission }) => permission === (isWhitelist ? 'allowed' : 'blocked'))
    .flatMap(({ xmppdomain = '' }) => prepareDomainpart(xmppdomain) ?? []);
  if (!isTrue(properties.get('xmpp.server.socket.active') ?? 'true') || (isWhitelist && domains.length === 0))
    advise('enabled', false, 'Openfire does not connect with other servers.');
  if (domains.length > 0)
    advise(isWhitelist ? 'allow' : 'deny', [...new Set(domains)], "Openfire's list of other servers.");
}
