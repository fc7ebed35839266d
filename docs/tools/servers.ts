/** Writes docs/reference/servers.md: what `waystate verify` finds on Waystate, and on the Prosody and ejabberd that are
 *  installed here. Each server is started on loopback, and ended. `node docs/tools/servers.ts`; takes some minutes.
 *  @module */
import { spawnSync } from 'node:child_process';
import { EventEmitter } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { withRuleLinks } from './rule-links.ts';
import { choicesInWords, isSame, theoremsOf } from '../../properties/conformance/server/profile.ts';
import type { ProfileName } from '../../properties/conformance/server/profile.ts';
import { checkTheorems, verifyServer } from '../../src/cli/commands/verify.ts';
import { basisOf } from '../../properties/conformance/verify/bug-report.ts';
import type { Judgement, Outcomes } from '../../properties/conformance/verify/campaign.ts';
import { dialogueIn, verdictOf } from '../../properties/conformance/verify/report.ts';
import { version } from '../../src/support/version.ts';
import { createAuthority } from '../../test/system/peers/authority.ts';
import { startEjabberd } from '../../test/system/peers/ejabberd.ts';
import { hosts, loopback } from '../../test/system/peers/loopback.ts';
import { startProsody } from '../../test/system/peers/prosody.ts';
import { startWaystate } from '../../test/system/peers/waystate.ts';

const [runs, seed] = [100, 6121];
/** The domain of the server that the command plays. */
const other = 's2.test';
const profiles: readonly ProfileName[] = ['rfc6121', 'strict'];

/** One server, and what came of one run that was judged by both profiles. */
interface Checked {
  readonly name: string;
  readonly outcomes: Outcomes;
}

/** The version of a package of Debian, without what Debian adds to it. */
const versionOf = (name: string): string =>
  spawnSync('dpkg-query', ['-W', '-f', '${Version}', name], { encoding: 'utf8' }).stdout.replace(/[-+].*/s, '');

async function checked(
  name: string,
  {
    domain,
    c2s,
    stop,
  }: { readonly domain: string; readonly c2s: { readonly host: string; readonly port: number }; stop(): Promise<void> },
): Promise<Checked> {
  let outcomes: Outcomes | undefined;
  try {
    const { complaint } = await verifyServer(
      `${c2s.host}:${c2s.port}`,
      {
        domain,
        register: true,
        profile: 'strict',
        runs,
        seed,
        asServer: other,
        listen: `${loopback.spare}:5269`,
        s2s: `${c2s.host}:5269`,
      },
      {
        print: (text) => console.log(`${name}: ${text}`),
        signals: new EventEmitter(),
        check: async (access, wanted, putting, context) =>
          (outcomes = await checkTheorems(access, wanted, { ...putting, profiles }, context)),
      },
    );
    if (outcomes === undefined) throw new Error(`${name}: ${complaint ?? 'not checked'}`);
    return { name, outcomes };
  } finally {
    await stop();
  }
}

/** What came of the theorems of a profile, in its order. */
const judgementsOf = (profile: ProfileName, { choices, judgements }: Outcomes): readonly Judgement[] =>
  (choices === undefined ? [] : theoremsOf(profile, choices, true)).flatMap((theorem) =>
    judgements.filter((judgement) => isSame(judgement.theorem, theorem)),
  );

const row = (cells: readonly string[]): string => `| ${cells.map((cell) => cell.replaceAll('|', '\\|')).join(' | ')} |`;

function tableOf(profile: ProfileName, servers: readonly Checked[]): readonly string[] {
  const judgements = servers.map(({ outcomes }) => judgementsOf(profile, outcomes));
  return [
    row(['Theorem', 'Sections', 'What is counted', ...servers.map(({ name }) => name)]),
    `|${'---|'.repeat(servers.length + 2)}`,
    ...(judgements[0] ?? []).map(({ theorem }, index) =>
      row([
        theorem.name,
        withRuleLinks(theorem.spec.join(', '), '..'),
        theorem.counts,
        ...judgements.map((each) => {
          const judgement = each[index];
          if (judgement === undefined) return '';
          const verdict = verdictOf(judgement);
          return verdict === 'fails' ? '**fails**' : verdict === 'holds' ? `holds (${judgement.seen})` : verdict;
        }),
      ]),
    ),
    '',
  ];
}

/** The dialogues of all faults, each once. */
function faultsOf({ name, outcomes }: Checked): readonly string[] {
  const found = outcomes.judgements.flatMap(({ theorem, finding }) =>
    finding === undefined ? [] : [{ theorem, finding }],
  );
  if (found.length === 0) return [];
  const profilesOf = (theorem: Judgement['theorem']): string =>
    profiles
      .filter((profile) => judgementsOf(profile, outcomes).some((judgement) => judgement.theorem === theorem))
      .map((profile) => `\`${profile}\``)
      .join(', ');
  return [
    `### ${name}`,
    '',
    ...found.flatMap(({ theorem, finding }) => [
      `${profilesOf(theorem)}: ${finding.discrepancy.title}.`,
      `This ${basisOf(finding.discrepancy.rule)}.`,
      '',
      '```text',
      finding.fault,
      dialogueIn(finding),
      '```',
      '',
    ]),
  ];
}

/** A server that can't be installed beside the tests. */
const separateRuns = `## Openfire

These results come from single runs, which CI can't repeat: neither Maven Central nor Debian has Openfire. The options
are \`--runs 30 --seed 6121 --wait 1000\`, with \`--room\` and \`--as-server\`. Openfire runs without its web console and
WebSocket, with Jetty 12.1 and an older libidn. Today's command has more statements than the one in the second column.

| Server | Checked by Waystate | Failures with \`rfc6121\` | With \`strict\` |
|---|---|---|---|
| Openfire 5.1.1, of July 2026 | 0.6.0 | 2 of 16 | 5 of 16 |
| Openfire 4.7.5 | 0.3.0, without a room | 3 of 10 | 5 of 10 |

Openfire 5.1.1 [still has both faults of the article in part](../explanation/the-bug.md#the-bug-in-other-servers). It
also loses directed presence to a connected full JID, against RFC 6121 §8.5.3.1, which the table doesn't count.

The cause of the lost presence is in \`PresenceRouter.handle\`. It takes its recipients from \`getRoutes\`, which leaves out
an unavailable resource unless that has directed presence with the sender. With one changed line, which accepts any
connected full JID, all 16 statements of \`rfc6121\` hold. Openfire's own tests were not run on that change.`;

function pageOf(servers: readonly Checked[]): string {
  return [
    '# Theorems by server',
    '',
    '<!-- Generated by docs/tools/servers.ts; run: node docs/tools/servers.ts -->',
    '',
    `\`waystate verify\` has played ${runs} random histories on each server, `
      + `and as many between it and another server (\`--as-server\`), with`,
    `the seed ${seed}. The number in brackets counts how often a theorem had something to judge. `
      + '[Check your server](../guides/check-your-server.md)',
    'explains the command and the profiles. '
      + 'The servers ran with the configuration in `test/system/peers`, with offline storage and resumption.',
    '',
    '## Choices',
    '',
    'RFC 6121 leaves these choices to the server. The profile `rfc6121` accepts each of them.',
    '',
    ...servers.flatMap(({ name, outcomes }) => {
      const { choices } = outcomes;
      return choices === undefined ? [] : [`- **${name}** ${choicesInWords(choices).join('; ')}.`];
    }),
    '',
    '## Profile `rfc6121`',
    '',
    'This profile judges a server by the "MUST" statements.',
    '',
    ...tableOf('rfc6121', servers),
    '## Profile `strict`',
    '',
    'This profile judges a server by the rules of Waystate: '
      + 'presence never decides whether a message is delivered, and a client',
    'always hears its own unavailable presence, and the last word of its rooms, before its stream is closed.',
    '',
    ...tableOf('strict', servers),
    '## Failures',
    '',
    'Each dialogue is the shortest one that the command found.',
    '',
    ...servers.flatMap(faultsOf),
    separateRuns,
  ].join('\n');
}

const options = {
  hosts: { ...hosts, [other]: loopback.spare },
  auth: 'dialback' as const,
  authority: await createAuthority(),
};
const servers = [
  await checked(
    `Waystate ${version}`,
    await startWaystate('waystate.test', { ...options, address: loopback.waystate }),
  ),
  await checked(
    `Prosody ${versionOf('prosody')}`,
    await startProsody({ ...options, address: loopback.prosody, modules: ['smacks'] }),
  ),
  await checked(
    `ejabberd ${versionOf('ejabberd')}`,
    await startEjabberd({ ...options, address: loopback.ejabberd, modules: ['mod_offline', 'mod_stream_mgmt'] }),
  ),
];
writeFileSync(join(import.meta.dirname, '../reference/servers.md'), `${pageOf(servers).trimEnd()}\n`);
