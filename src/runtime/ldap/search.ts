/** A search for many entries, page by page, that knows whether it has got them all. Spec: RFC 2696, RFC 4511 §4.5,
 *  MS-ADTS §3.1.1.3.1.3.3 (range retrieval). Not here: what the entries mean (listing.ts). @module */
import { PagedResultsControl, PresenceFilter, SearchRequest, StatusCodeParser } from 'ldapts';
import type { Client, Filter, SearchEntry, SearchRequestMessageOptions, SearchResponse } from 'ldapts';
import { marksIn, type EntryMarks } from './entry-marks.ts';

/** An entry, with its values by the attribute's description in lower case. */
export interface Entry {
  readonly dn: string;
  readonly marks: EntryMarks;
  readonly values: Map<string, readonly string[]>;
}

/** What a search has found. */
export interface Found {
  readonly entries: readonly Entry[];
  /** Why there may be more than this; undefined for a complete answer. */
  readonly gap: string | undefined;
}

/** Searches the subtree of `base`.
 *  @throws (rejects) when the answer is above the limits, or the connection fails while a range is read */
export type Search = (base: string, filter: Filter, attributes: readonly string[]) => Promise<Found>;

/** OpenLDAP's default size limit, and half of Active Directory's largest page. */
const pageSize = 500;
/** The most entries of a search, and values of an attribute. */
const mostEntries = 200_000;
/** A page may be empty, so the number of entries doesn't end a directory that pages for ever. */
const mostPages = 10_000;

/** A search from the root of an Active Directory domain always refers to these partitions, which have no users. */
const systemPartition = /^ldaps?:\/\/[^/]*\/(DC=DomainDnsZones|DC=ForestDnsZones|CN=Configuration),DC=/i;

type Send = (request: Omit<SearchRequestMessageOptions, 'messageId'>) => Promise<SearchResponse>;

/** The methods of ldapts that send one request. Its public searches take an empty page for the last one, although the
 *  directory has announced more, and so would report a part as the whole. */
interface Internals {
  _ensureConnected(): Promise<void>;
  _nextMessageId(): number;
  _send(request: SearchRequest): Promise<SearchResponse>;
}

/** Makes the search of a connection.
 *  @param onAnswer called whenever the directory has answered a request */
export function searchOf(client: Client, onAnswer: () => void): Search {
  const internals = client as unknown as Internals;
  const send: Send = async (request) => {
    await internals._ensureConnected();
    const messageId = internals._nextMessageId();
    const response = await internals._send(new SearchRequest({ ...request, messageId, timeLimit: 0 }));
    onAnswer();
    return response;
  };
  return async (base, filter, attributes) => {
    const found = await readPages(send, { baseDN: base, filter, attributes: [...attributes] });
    let { gap } = found;
    for (const entry of found.entries) {
      const ofEntry = await readRanges(send, entry);
      gap ??= ofEntry;
    }
    return { entries: found.entries, gap: gap && `the search in ${base} ${gap}` };
  };
}

async function readPages(send: Send, request: Parameters<Send>[0]): Promise<Found> {
  const entries: Entry[] = [];
  let gap: string | undefined;
  let cookie: Buffer = Buffer.alloc(0);
  for (let page = 0; page < mostPages; page += 1) {
    const controls = [new PagedResultsControl({ value: { size: pageSize, cookie } })];
    const response = await send({ ...request, controls }).catch((error: NodeJS.ErrnoException) => error);
    // What has arrived on this connection may show that somebody is disabled.
    if (response instanceof Error) return { entries, gap: `fails: ${response.message || response.code}` };
    for (const entry of response.searchEntries) entries.push(entryOf(entry));
    if (entries.length > mostEntries) throw new Error(`a search finds more than ${mostEntries} entries`);
    const referral = response.searchReferences.flatMap(({ uris }) => uris).find((uri) => !systemPartition.test(uri));
    if (referral !== undefined) gap ??= `refers to ${referral}, which is not followed`;
    if (response.status !== 0) return { entries, gap: `ends with ${resultOf(response)}` };
    const next = response.controls?.find((control) => control instanceof PagedResultsControl)?.value?.cookie;
    // A directory that can't page sends everything at once, without the control.
    if (next === undefined && page > 0) return { entries, gap: 'breaks off between two pages' };
    if (next === undefined || next.length === 0) return { entries, gap };
    cookie = next;
  }
  throw new Error(`a search has more than ${mostPages} pages`);
}

/** Active Directory sends a long attribute in ranges, such as `member;range=0-1499`; the last one ends with `*`. This
 *  reads the rest, and puts all values under the plain name.
 *  @returns why values may be missing */
async function readRanges(send: Send, entry: Entry): Promise<string | undefined> {
  for (const first of rangesIn(entry)) {
    const { type } = first;
    const values: string[] = [];
    entry.values.set(type, values);
    for (let range: Range | undefined = first; ; range = await readRange(send, entry.dn, type, values.length)) {
      if (range?.start !== values.length || (range.values.length === 0 && !range.isLast))
        return `lacks values of ${type} in ${entry.dn}`;
      for (const value of range.values) values.push(value);
      if (values.length > mostEntries) throw new Error(`${entry.dn} has more than ${mostEntries} values of ${type}`);
      if (range.isLast) break;
    }
  }
  return undefined;
}

async function readRange(send: Send, dn: string, type: string, start: number): Promise<Range | undefined> {
  const filter = new PresenceFilter({ attribute: 'objectClass' });
  const response = await send({ baseDN: dn, scope: 'base', filter, attributes: [`${type};range=${start}-*`] });
  return response.status === 0 ? response.searchEntries.map(entryOf).flatMap(rangesIn)[0] : undefined;
}

interface Range {
  readonly type: string;
  readonly start: number;
  readonly isLast: boolean;
  readonly values: readonly string[];
}

const rangesIn = (entry: Entry): readonly Range[] =>
  [...entry.values].flatMap(([description, values]) => {
    const [, type, start, end] = /^(.+);range=(\d+)-(\d+|\*)$/.exec(description) ?? [];
    return type === undefined ? [] : [{ type, start: Number(start), isLast: end === '*', values }];
  });

const entryOf = ({ name, attributes }: SearchEntry): Entry => ({
  dn: name,
  marks: marksIn(attributes.map(({ type, values }) => [type, values])),
  values: new Map(attributes.map(({ type, values }) => [type.toLowerCase(), values.map(String)])),
});

function resultOf(response: SearchResponse): string {
  const { name, message } = StatusCodeParser.parse(response);
  return `${name}: ${message.trim()}`;
}
