/** `waystate verify`: checks the project's theorems against a server that the user runs. It decides whether the check
 *  may begin, prepares accounts, and leaves them as they were. Not here: what is played and judged
 *  and how the outcome is written (properties/conformance/verify). @module */
import { randomInt } from 'node:crypto';
import type { EventEmitter } from 'node:events';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { isIP } from 'node:net';
import { join } from 'node:path';
import { isElsewhere } from '../../../properties/conformance/server/elsewhere.ts';
import { isRoomJid } from '../../../properties/conformance/server/optional.ts';
import type { ProfileName } from '../../../properties/conformance/server/profile.ts';
import { isResuming } from '../../../properties/conformance/server/trials.ts';
import { quoted } from '../../../properties/random/story/text.ts';
import { printable } from '../../support/printable.ts';
import { encodeTrace } from '../../core/traces/trace.ts';
import { loadCertificate } from '../../runtime/tls/certificate.ts';
import { done, failed, misused, type Outcome } from '../terminal/outcome.ts';
import {
  accountsByName,
  contactsOf,
  forgetEachOther,
  readAccounts,
  register,
  unregister,
} from '../../../properties/conformance/verify/accounts.ts';
import type { WantedAccounts } from '../../../properties/conformance/verify/accounts.ts';
import { bugReportOf } from '../../../properties/conformance/verify/bug-report.ts';
import { verify } from '../../../properties/conformance/verify/campaign.ts';
import type { Campaign, Outcomes } from '../../../properties/conformance/verify/campaign.ts';
import { OtherServer } from '../../../properties/conformance/verify/other-server.ts';
import type { OtherServerOptions } from '../../../properties/conformance/verify/other-server.ts';
import { traceOf } from '../../../properties/conformance/server/trace.ts';
import { readReplay, writeReplay } from '../../../properties/conformance/verify/replay.ts';
import { junitOf, textOf } from '../../../properties/conformance/verify/report.ts';
import type { CommandOf } from '../../../properties/conformance/verify/report.ts';
import { goesTo } from '../../../properties/conformance/verify/room.ts';
import { scenarioOf } from '../../../properties/conformance/verify/scenario.ts';
import { ServerFault } from '../../../properties/conformance/verify/stream.ts';
import type { Access } from '../../../properties/conformance/verify/stream.ts';
import { readClientTarget, readOtherTarget, refusalOf } from '../../../properties/conformance/verify/target.ts';
import type { OtherServerText } from '../../../properties/conformance/verify/target.ts';

/** The options of the command. */
export interface VerifyOptions extends OtherServerText {
  readonly accounts?: string;
  readonly register?: boolean;
  readonly domain?: string;
  readonly tls?: boolean;
  readonly ca?: string;
  /** The certificate of the other server and its key, as files. */
  readonly cert?: string;
  readonly key?: string;
  readonly profile: ProfileName;
  readonly runs: number;
  readonly seed?: number;
  /** In milliseconds. */
  readonly wait?: number;
  readonly room?: string;
  readonly stories?: boolean;
  readonly junit?: string;
  readonly traces?: string;
  readonly reports?: string;
  readonly replay?: string;
  readonly iRunThisServer?: boolean;
}

/** The command's environment. */
export interface VerifyContext {
  readonly print: (text: string) => void;
  /** Reports progress, where there is a terminal. */
  readonly progress?: (played: number) => void;
  /** Where signals arrive: `process`, but for tests. */
  readonly signals: EventEmitter;
  /** {@link checkTheorems}, but for tests of what comes before it. */
  readonly check?: typeof checkTheorems;
}

/** Milliseconds between two stanzas of a client to another machine. */
const paceMs = 10;
const letters = 'abcdefghijkmnpqrstuvwxyz23456789';
const random = (): string => Array.from({ length: 8 }, () => letters[randomInt(letters.length)]).join('');

/** Checks a server.
 *  @returns 0 when every theorem holds that was seen, 1 when one fails or the server can't be checked, 2 when the
 *  command line is wrong */
export async function verifyServer(address: string, options: VerifyOptions, context: VerifyContext): Promise<Outcome> {
  const target = readClientTarget(address);
  if (target === undefined)
    return misused(
      `"${address.replace(/\/\/.*@/, '//…@')}" is not the address of a server; `
        + 'it must have a host and a port, such as localhost:5222, or be a URL without a password, '
        + 'such as ws://localhost:5280/xmpp-websocket. See docs/reference/cli.md',
    );
  const refusal = refusalOf(target, options.iRunThisServer === true);
  if (refusal !== undefined) return misused(refusal);
  if (target.url?.startsWith('ws:') === true && (options.tls === true || !target.isHere))
    return misused(`ws:// has no TLS, which ${target.isHere ? '--tls' : 'another machine'} needs. Use wss://`);
  const wanted = readAccounts(options.accounts, options.register === true, random);
  if (typeof wanted === 'string') return misused(`${wanted}. See docs/reference/cli.md`);
  const ca = options.ca === undefined ? undefined : textIn(options.ca);
  if (ca === null) return misused(`--ca ${options.ca ?? ''} cannot be read. Check the path.`);
  const domain = (options.domain ?? (isIP(target.host) === 0 ? target.host : 'localhost')).toLowerCase();
  const other = readOtherTarget(options, { ...target, domain }, options.iRunThisServer === true);
  if (typeof other === 'string') return misused(`${other}. See docs/reference/cli.md`);
  if (
    (options.cert === undefined) !== (options.key === undefined)
    || (options.cert !== undefined && other === undefined)
  )
    return misused('--cert and --key belong together, and to --as-server. See docs/reference/cli.md');
  const room = options.room?.toLowerCase();
  if (room !== undefined && !isRoomJid(room))
    return misused('--room needs the bare JID of a room, such as test@rooms.localhost');
  if (room?.endsWith(`.${domain}`) === false && options.iRunThisServer !== true)
    return misused(`--room is not at a subdomain of ${domain}. If you run its service too, add --i-run-this-server`);
  const replay =
    options.replay === undefined ? undefined : readReplay(options.replay, options.profile, other !== undefined, room);
  if (typeof replay === 'string') return misused(`--replay: ${printable(replay)}. See docs/reference/cli.md`);
  const seed = options.seed ?? randomInt(0x7fffffff);
  const access: Access = { target, domain, isDirect: options.tls === true, ...(ca !== undefined && { ca }) };
  let certificate: OtherServerOptions['certificate'];
  try {
    if (options.cert !== undefined && options.key !== undefined)
      certificate = await loadCertificate({ certFile: options.cert, keyFile: options.key });
  } catch (error) {
    return misused((error as Error).message);
  }
  if (replay === undefined) context.print(`seed ${seed}, profile ${options.profile}, ${options.runs} histories`);
  try {
    const outcomes = await (context.check ?? checkTheorems)(
      access,
      wanted,
      {
        profiles: [options.profile],
        runs: options.runs,
        seed,
        waitMs: options.wait,
        room,
        replay,
        ...(other && {
          other: {
            ...other,
            tested: { ...other.tested, domain },
            ...(ca !== undefined && { ca }),
            ...(certificate && { certificate }),
          },
        }),
      },
      context,
    );
    const commandOf = commandFor(address, { ...options, register: wanted.isRegistered });
    const reports = new Map(
      outcomes.judgements.flatMap(({ theorem, finding }) =>
        finding ? [[theorem.key, bugReportOf(finding, outcomes, commandOf(theorem, finding))] as const] : [],
      ),
    );
    context.print(
      replay && reports.size > 0 ? [...reports.values()].join('\n') : textOf(outcomes, commandOf, options.stories),
    );
    const saved = save(outcomes, reports, address, options, context.print);
    const isUnjudged = replay && reports.size === 0 && outcomes.judgements.some(({ seen }) => seen === 0);
    return isUnjudged ? failed(`the case has not occurred on ${address}, so nothing was judged.`) : saved;
  } catch (error) {
    if (error instanceof ServerFault) return failed(`${address} can't be checked: ${error.message}`);
    throw error;
  }
}

/** The command is for others to read and run, so it has neither the accounts nor `--i-run-this-server`. */
const commandFor =
  (address: string, options: VerifyOptions): CommandOf =>
  ({ key }, { history }) => {
    const { domain, register, tls, ca, profile, wait, room, asServer, listen, s2s, cert } = options;
    const flags = {
      ...{ domain, register, tls, ca, profile, wait },
      ...(goesTo(room?.toLowerCase(), history) && { room }),
      ...(isElsewhere(history) && { 'as-server': asServer, listen, s2s, cert, key: options.key }),
      replay: writeReplay({ key, history }),
    };
    const words = Object.entries(flags).flatMap(([name, value]) =>
      value === undefined || value === false ? [] : value === true ? `--${name}` : `--${name} ${quoted(String(value))}`,
    );
    return ['waystate verify', /^[\w.:/-]+$/.test(address) ? address : quoted(address), ...words].join(' ');
  };

/** The options of a check. */
export interface CheckOptions extends Pick<
  Campaign,
  'profiles' | 'runs' | 'seed' | 'search' | 'waitMs' | 'room' | 'replay'
> {
  readonly other?: OtherServerOptions;
}

/** Prepares the accounts, and the other server where there is one, checks the server, and leaves the accounts as they
 *  were.
 *  @throws (rejects) ServerFault when the server can't be checked */
export async function checkTheorems(
  access: Access,
  { accounts, isRegistered }: WantedAccounts,
  { other: wanted, ...putting }: CheckOptions,
  { print, progress, signals }: VerifyContext,
): Promise<Outcomes> {
  let isOver = false;
  const end = (): void => {
    isOver = true;
    print('Stopping after this history. The accounts are cleaned up first.');
  };
  const found: Campaign['found'] = ({ name }) =>
    print(`Found a fault in "${name}". The report follows at the end, or after Ctrl-C.`);
  signals.once('SIGINT', end).once('SIGTERM', end);
  const cast = accountsByName(accounts);
  const registered: (typeof accounts)[number][] = [];
  let other: OtherServer | undefined;
  try {
    other = wanted && (await OtherServer.start(wanted));
    await other?.meet();
    for (const account of accounts) {
      if (isRegistered) {
        await register(access, account);
        registered.push(account);
      } else {
        const [contact] = await contactsOf(access, account);
        if (contact !== undefined)
          throw new ServerFault(
            `${account.username} has the contact ${contact}. Use accounts for tests only, with empty rosters`,
          );
      }
    }
    try {
      return await verify({
        options: { access, cast, paceMs: access.target.isHere ? 0 : paceMs, ...(other && { other }) },
        ...putting,
        tag: random(),
        isOver: () => isOver,
        ...(putting.replay === undefined && { found }),
        ...(progress && { progress }),
      });
    } finally {
      if (!isRegistered)
        await forgetEachOther(access, cast).catch((error: unknown) =>
          print(`The accounts may still have each other as contacts: ${String(error)}`),
        );
    }
  } finally {
    signals.off('SIGINT', end).off('SIGTERM', end);
    for (const account of registered)
      await unregister(access, account).catch((error: unknown) =>
        print(`The account ${account.username} is still there: ${String(error)}`),
      );
    await other?.stop();
  }
}

function save(
  outcomes: Outcomes,
  reports: ReadonlyMap<string, string>,
  server: string,
  { junit, traces, stories, room, reports: folder }: VerifyOptions,
  print: (text: string) => void,
): Outcome {
  const findings = outcomes.judgements.filter(({ finding }) => finding !== undefined);
  try {
    if (junit !== undefined) writeFileSync(junit, junitOf(outcomes, server, stories));
    if (folder !== undefined)
      for (const [key, report] of reports) {
        const path = join(folder, `${key}.md`);
        mkdirSync(folder, { recursive: true });
        writeFileSync(path, report);
        print(`bug report: ${path}`);
      }
    for (const judgement of traces === undefined ? [] : findings) {
      const { theorem, finding } = judgement;
      if (finding === undefined || traces === undefined) continue;
      const path = join(traces, theorem.name.replace(/\W+/g, '-'));
      mkdirSync(traces, { recursive: true });
      writeFileSync(`${path}.jsonl`, encodeTrace(traceOf(theorem, finding, server)));
      print(`trace: ${path}.jsonl (waystate inspect shows it)`);
      if (goesTo(room?.toLowerCase(), finding.history) || isResuming(finding.history)) continue;
      const scenario = scenarioOf(theorem, finding.fault, finding.history);
      if (scenario === undefined) continue;
      writeFileSync(`${path}.txt`, scenario);
      print(`scenario: ${path}.txt`);
    }
  } catch (error) {
    return failed(`can't write the results (${(error as NodeJS.ErrnoException).code ?? String(error)}).`);
  }
  return findings.length === 0
    ? done()
    : failed(`${findings.length} of ${outcomes.judgements.length} theorems fail on ${server}.`);
}

function textIn(file: string): string | null {
  try {
    return readFileSync(file, 'utf8');
  } catch {
    return null;
  }
}
