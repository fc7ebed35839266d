/** Reads the terms that recur in ejabberd's records: addresses, times and XML. Each function throws Malformed for a
 *  term of another shape. @module */
import type { Element } from 'ltx';
import { elementOf } from '../syntax/elements.ts';
import type { WrittenElement } from '../syntax/elements.ts';
import { atomOf, listOf, numberOf, textOf, tupleOf } from '../syntax/erlang.ts';
import type { Term } from '../syntax/erlang.ts';

/** The fields of a record, by the names that the head of the dump gives them. */
export type Fields = Readonly<Record<string, Term | undefined>>;

/** The user and the host that a key begins with. */
export function userOf(key: Term | undefined): readonly [name: string, host: string] {
  const [name, host] = tupleOf(key);
  return [textOf(name), textOf(host)];
}

/** An address: `{User, Server, Resource}`, or the record `jid`, which begins with these. */
export function addressOf(term: Term | undefined): string {
  const parts = tupleOf(term);
  const [user, server, resource] = atomOf(parts[0]) === 'jid' ? parts.slice(1) : parts;
  return `${user === '' ? '' : `${textOf(user)}@`}${textOf(server)}${resource === '' ? '' : `/${textOf(resource)}`}`;
}

/** `{Megaseconds, Seconds, Microseconds}` in milliseconds, with a fraction. */
export function millisecondsOf(term: Term | undefined): number {
  const [mega, seconds, micro] = tupleOf(term);
  return numberOf(mega) * 1e9 + numberOf(seconds) * 1e3 + numberOf(micro) / 1e3;
}

/** The record `xmlel`, as a tree that has not been checked. */
export function writtenOf(term: Term | undefined): WrittenElement {
  const [, name, attributes, children] = tupleOf(term);
  return {
    name: textOf(name),
    attrs: Object.fromEntries(listOf(attributes).map((pair) => tupleOf(pair).map(textOf) as [string, string])),
    children: listOf(children).map((child) => {
      const [tag, text] = tupleOf(child);
      return atomOf(tag) === 'xmlcdata' ? textOf(text) : writtenOf(child);
    }),
  };
}

/** The record `xmlel`. */
export const xmlOf = (term: Term | undefined): Element => elementOf(writtenOf(term));
