/** The first view: the server's health, its recent warnings, and what users have reported. @module */
import { h } from '/inspector/shared/dom.js';
import { actionButton } from '../shared/action.js';
import { addressOf } from '../shared/address.js';
import { call } from '../shared/api.js';
import { count, dateOf, fromNow, noAnswerFrom, sentenceCase, size, when } from '../shared/format.js';
import { address, badge, callout, fact, facts, heading, linkTo, section } from '../shared/layout.js';
import { paged, table } from '../shared/list.js';
import { loaded, reloadButton } from '../shared/loaded.js';
import { inviteButton } from './invitations.js';

/** @import { Output, Session } from '../shared/api.js' */
/** @import { Column } from '../shared/list.js' */
/** @typedef {Output<'server.health'>} Health */

/** Two lists share this view, so their pages are short. */
const pageLength = 10;

/** @type {readonly Column<Health['nodes'][number]>[]} */
const nodeColumns = [
  ['Node', ({ name }) => address(name)],
  ['State', ({ state }) => badge(state, state === 'serving' ? 'good' : 'warn')],
  ['Version', ({ release }) => release],
  ['Sessions', ({ sessions }) => count(sessions)],
  ['Connections', ({ connections }) => count(connections)],
];

/** @type {readonly Column<Output<'server.warnings'>['items'][number]>[]} */
const warningColumns = [
  ['Warning', ({ message, details }) => [sentenceCase(message), h('small', {}, details)]],
  ['Level', ({ level }) => (level === 'error' ? badge('error', 'bad') : badge('warning', 'warn'))],
  ['Times', (warning) => count(warning.count)],
  ['Last', ({ time, node }) => [when(time), h('small', {}, node)]],
];

/** @type {readonly Column<Output<'server.reports'>['items'][number]>[]} */
const reportColumns = [
  ['Reported', ({ reported }) => address(reported)],
  ['For', ({ reason }) => reason],
  ['By', ({ reporter }) => linkTo('accounts', reporter)],
  ['When', ({ at }) => when(at)],
];

/** @param {Session} session */
export const overviewView = ({ domain }) => [
  heading('Overview', `The server of ${domain}.`, reloadButton()),
  loaded(() => Promise.all([call('server.health', {}), call('server.check', {})]), healthOf),
  h('p.buttons', {}, inviteButton(), announceButton(), clearDelayButton()),
  section(
    'Recent warnings',
    paged({
      name: 'warnings',
      pageLength,
      load: (page) => call('server.warnings', page),
      items: ({ items }) => table('Recent warnings', warningColumns, items),
      empty: () => 'The server has logged no warning since its start.',
    }),
  ),
  section(
    'Reports of spam and abuse',
    paged({
      name: 'reports',
      pageLength,
      load: (page) => call('server.reports', page),
      items: ({ items }) => table('Reports', reportColumns, items),
      empty: () => 'Nobody has reported anything.',
    }),
  ),
];

/** @type {readonly Column<Output<'server.check'>['findings'][number]>[]} */
const findingColumns = [
  ['Check', ({ subject }) => subject],
  ['Result', ({ level }) => badge(level, level === 'ok' ? 'good' : level === 'error' ? 'bad' : 'warn')],
  ['Finding', ({ text, fix }) => [text, fix && h('small', {}, fix)]],
];

/** @type {readonly Column<NonNullable<Health['limits']>[number]>[]} */
const limitColumns = [
  ['Key', ({ key }) => h('code', {}, key)],
  ['In use', ({ used, limit }) => `${count(used)} of ${count(limit)}`],
];

/** @type {readonly Column<NonNullable<Health['plugins']>[number]>[]} */
const pluginColumns = [
  ['File', ({ name }) => h('code', {}, name)],
  ['Exports', ({ exports }) => exports.join(', ')],
];

/** @param {readonly [Health, Output<'server.check'>]} answers */
function healthOf([health, { findings }]) {
  const { nodes, sessions, connections, certificateExpires, storage, lastBackup } = health;
  const errors = findings.filter(({ level }) => level === 'error').map(({ text }) => text);
  const problems = [...new Set([...health.problems, ...errors])];
  const releases = `Waystate ${[...new Set(nodes.map(({ release }) => release))].join(', ')}`;
  const { storeBytes, filesBytes } = storage;
  return [
    ...problems.map((problem) => callout(sentenceCase(problem), 'bad')),
    facts(
      problems.length === 0 ? fact('Health', 'Healthy', releases, 'good') : fact('Health', 'Degraded', releases, 'bad'),
      fact(
        'Sessions',
        h('a', { href: addressOf('sessions'), 'aria-label': `Sessions: ${sessions}` }, count(sessions)),
        `${count(connections)} ${connections === 1 ? 'connection' : 'connections'}`,
      ),
      certificateOf(certificateExpires),
      fact(
        'Storage used',
        storeBytes === undefined ? 'Not measured' : size(storeBytes + (filesBytes ?? 0)),
        storeBytes !== undefined && filesBytes !== undefined && `Uploads: ${size(filesBytes)}`,
      ),
      lastBackup === undefined
        ? fact('Last backup', 'None known', h('code', {}, 'waystate store backup'), 'warn')
        : fact(
            'Last backup',
            fromNow(lastBackup.time),
            h('span', { title: lastBackup.directory }, dateOf(lastBackup.time)),
          ),
    ),
    nodes.length > 1 && table('Nodes', nodeColumns, nodes),
    health.limits && section('Limits', table('Limits', limitColumns, health.limits)),
    health.plugins && section('Plugins', table('Plugins', pluginColumns, health.plugins)),
    health.webhooks && webhooksOf(health.webhooks),
    section('Checks', table('Checks', findingColumns, findings)),
  ];
}

/** @param {NonNullable<Health['webhooks']>} webhooks */
function webhooksOf({ backlog, limit, oldestSeconds, delivered, dropped, failedRequests, lastFailure, disabledSince }) {
  const oldest = backlog > 0 && `The oldest: ${fromNow(new Date(Date.now() - oldestSeconds * 1000).toISOString())}`;
  return section(
    'Webhooks',
    facts(
      fact('Backlog', `${count(backlog)} of ${count(limit)}`, oldest),
      fact('Delivered events', count(delivered)),
      fact('Failed requests', count(failedRequests), lastFailure, lastFailure ? 'warn' : undefined),
      fact('Dropped events', count(dropped), undefined, dropped > 0 ? 'bad' : undefined),
      disabledSince !== undefined && fact('Disabled by the answer 410', fromNow(disabledSince), enableButton(), 'bad'),
    ),
  );
}

const enableButton = () =>
  actionButton('server.enableWebhooks', { label: 'Enable webhooks again', done: () => 'Webhooks are sent again.' });

/** @param {string | undefined} expires */
function certificateOf(expires) {
  if (expires === undefined) return fact('Certificate', 'None');
  if (Date.parse(expires) < Date.now()) return fact('Certificate expired', fromNow(expires), dateOf(expires), 'bad');
  return fact('Certificate expires', fromNow(expires), dateOf(expires));
}

const announceButton = () =>
  actionButton('server.announce', {
    label: 'Send an announcement',
    ask: {
      title: 'Send an announcement',
      text: 'Everybody who is connected gets it at once. It can’t be taken back.',
      submit: 'Send to everybody',
      fields: { text: { label: 'Announcement', hint: '', isLong: true } },
    },
    done: () => 'Sent the announcement.',
  });

const clearDelayButton = () =>
  actionButton('server.clearLoginDelay', {
    label: 'Clear a login delay',
    ask: {
      title: 'Clear a login delay',
      text: 'After wrong passwords, logins from an address have to wait. This forgets its failures.',
      submit: 'Clear',
      fields: { ip: { label: 'IP address' } },
    },
    done: ({ hadFailures, silent }, { ip }) =>
      `${hadFailures ? `Cleared the delay of ${ip}.` : `No login from ${ip} has failed.`} ${noAnswerFrom(silent)}`,
  });
