/** The accounts of a check: given, or registered for it; and how they are left as they were found. Spec: XEP-0077 §3.1,
 *  §3.2, RFC 6121 §2.5. @module */
import { escapeXML } from 'ltx';
import { NAMES } from '../../random/arbitrary/history.ts';
import { prepareLocalpart } from '../../../src/core/stanzas/jid.ts';
import { NS } from '../../../src/core/xml/namespaces.ts';
import type { AccountsByName, VerifyAccount } from './addresses.ts';
import { logIn } from './remote-server.ts';
import { ClientStream, ServerFault } from './stream.ts';
import type { Access } from './stream.ts';

/** The accounts as they were typed: `a:secret,b:secret,c:secret`; accounts without a password, and none at all, are
 *  registered. */
export interface WantedAccounts {
  readonly accounts: readonly VerifyAccount[];
  readonly isRegistered: boolean;
}

/** Reads the accounts.
 *  @param random letters and digits for the names of new accounts
 *  @returns an error sentence when the text is not valid */
export function readAccounts(
  text: string | undefined,
  isRegistered: boolean,
  random: () => string,
): WantedAccounts | string {
  if (text === undefined && !isRegistered)
    return 'name three accounts with --accounts a:secret,b:secret,c:secret, or use --register';
  const parts = text === undefined ? NAMES.map(() => 'test') : text.split(',');
  if (parts.length !== NAMES.length)
    return `--accounts has ${parts.length} accounts; three are needed: a:secret,b:secret,c:secret`;
  const accounts = parts.map((part) => ({
    username: prepareLocalpart(part.replace(/:.*/s, '')) ?? '',
    password: /:(.*)/s.exec(part)?.[1],
  }));
  if (accounts.some(({ username }) => !/^[^\s"&'/<>@:]+$/.test(username)))
    return '--accounts needs names without a domain: a:secret,b:secret,c:secret';
  const isNew = isRegistered || accounts.every(({ password }) => password === undefined);
  if (!isNew && accounts.some(({ password }) => !password))
    return 'either all accounts of --accounts have a password, or none';
  if (!isNew && new Set(accounts.map(({ username }) => username)).size < NAMES.length)
    return '--accounts needs three different accounts';
  return {
    isRegistered: isNew,
    accounts: accounts.map(({ username, password = '' }) =>
      isNew
        ? { username: `${username}-${random()}`.toLowerCase(), password: random() + random() }
        : { username, password },
    ),
  };
}

/** Gives each account one of the names that histories use. */
export const accountsByName = ([juliet, romeo, nurse]: readonly VerifyAccount[]): AccountsByName =>
  ({ juliet, romeo, nurse }) as AccountsByName;

/** Registers an account.
 *  @throws (rejects) ServerFault when the server doesn't let anybody register */
export async function register(access: Access, { username, password }: VerifyAccount): Promise<void> {
  const stream = await ClientStream.open(access);
  try {
    await stream.request(
      'set',
      `<query xmlns="${NS.register}"><username>${escapeXML(username)}</username>`
        + `<password>${escapeXML(password)}</password></query>`,
    );
  } catch (error) {
    if (!(error instanceof ServerFault)) throw error;
    throw new ServerFault(
      `no account can be registered (XEP-0077): ${error.message}. `
        + 'Allow registration, or name three accounts with --accounts a:secret,b:secret,c:secret',
    );
  } finally {
    stream.cut();
  }
}

/** Removes an account that was registered. */
export async function unregister(access: Access, account: VerifyAccount): Promise<void> {
  await during(access, account, async (stream) => {
    // Some servers end the stream before they answer (XEP-0077 §3.2).
    await stream.request('set', `<query xmlns="${NS.register}"><remove/></query>`).catch((error: unknown) => {
      if (!(error instanceof ServerFault) || String(error).includes('type="error"')) throw error;
    });
  });
}

/** The contacts of an account. */
export async function contactsOf(access: Access, account: VerifyAccount): Promise<readonly string[]> {
  return during(access, account, contactsOn);
}

/** The name and version of the server (XEP-0092); undefined if it doesn't tell them. */
export async function softwareOf(access: Access, account: VerifyAccount): Promise<string | undefined> {
  try {
    const answer = await during(access, account, (stream) =>
      stream.request('get', `<query xmlns="${NS.version}"/>`, access.domain),
    );
    const words = ['name', 'version'].map((name) => answer.getChild('query')?.getChildText(name));
    return words.join(' ').trim().slice(0, 200) || undefined;
  } catch (error) {
    if (error instanceof ServerFault) return undefined;
    throw error;
  }
}

/** Leaves no subscription between the accounts, and none of them in the roster of another. */
export async function forgetEachOther(access: Access, cast: AccountsByName): Promise<void> {
  const accounts = NAMES.map((name) => cast[name]);
  const jids = accounts.map(({ username }) => `${username}@${access.domain}`);
  const othersOf = (index: number): readonly string[] => jids.toSpliced(index, 1);
  const onEach = (act: (stream: ClientStream, others: readonly string[]) => Promise<void>): Promise<unknown> =>
    Promise.all(accounts.map((account, index) => during(access, account, (stream) => act(stream, othersOf(index)))));
  await onEach(async (stream, others) => {
    // A request that nobody has answered is in no roster, and would come again.
    for (const jid of others)
      stream.send(`<presence type="unsubscribe" to="${jid}"/><presence type="unsubscribed" to="${jid}"/>`);
    await contactsOn(stream);
  });
  await onEach(async (stream, others) => {
    for (const jid of await contactsOn(stream))
      if (others.includes(jid))
        await stream.request(
          'set',
          `<query xmlns="${NS.roster}"><item jid="${escapeXML(jid)}" subscription="remove"/></query>`,
        );
  });
}

async function contactsOn(stream: ClientStream): Promise<readonly string[]> {
  const roster = await stream.request('get', `<query xmlns="${NS.roster}"/>`);
  return (roster.getChild('query')?.getChildren('item') ?? []).map(({ attrs: { jid = '' } }) => jid);
}

async function during<R>(
  access: Access,
  account: VerifyAccount,
  act: (stream: ClientStream) => Promise<R>,
): Promise<R> {
  const stream = await logIn(access, account);
  try {
    await stream.bind('waystate-verify');
    return await act(stream);
  } finally {
    stream.send('</stream:stream>');
    await stream.leave(1_000);
  }
}
