/** Reads Erlang terms as `io:format("~p.")` writes them. Nothing is evaluated. npm has parsers only for the binary form
 *  of terms. Not here: what the terms mean (../formats/ejabberd.ts). @module */
import { bytesOf, limits, linesIn, Malformed, tooDeep, utf8Of } from './input.ts';
import type { Bytes } from './input.ts';

export interface Atom {
  readonly atom: string;
}

export interface Tuple {
  readonly tuple: readonly Term[];
}

/** Binaries and strings are bytes, and a map is a list of pairs. Process ids, references and functions mean nothing
 *  outside their node, and are read as atoms. */
export type Term = Bytes | number | Atom | Tuple | readonly Term[];

/** The terms of a source, each of which ends with a full stop.
 *  @throws Malformed for wrong syntax, and for a term that is nested too deeply */
export function parseErlang(source: Bytes): Term[] {
  return new Parser(source).terms();
}

/** The name of an atom; undefined for another term. */
export const atomOf = (term: Term | undefined): string | undefined =>
  typeof term === 'object' && 'atom' in term ? term.atom : undefined;

export const isTuple = (term: Term | undefined): term is Tuple => typeof term === 'object' && 'tuple' in term;

/** @throws Malformed for another term, as the next functions do */
export function tupleOf(term: Term | undefined): readonly Term[] {
  if (isTuple(term)) return term.tuple;
  throw new Malformed('a tuple is expected');
}

export function listOf(term: Term | undefined): readonly Term[] {
  if (Array.isArray(term)) return term as readonly Term[];
  throw new Malformed('a list is expected');
}

export function numberOf(term: Term | undefined): number {
  if (typeof term === 'number') return term;
  throw new Malformed('a number is expected');
}

export function textOf(term: Term | undefined): string {
  if (typeof term === 'string') return utf8Of(term);
  throw new Malformed('a binary is expected');
}

/** A list of pairs, by the atoms that they begin with. */
export const propertiesOf = (term: Term | undefined): Map<string | undefined, Term | undefined> =>
  new Map(listOf(term).map((pair) => [atomOf(tupleOf(pair)[0]), tupleOf(pair)[1]]));

const tokens = {
  blank: /[ \t\r\n]*/y,
  comment: /%[^\n]*/y,
  number: /-?\d+(?:\.\d+(?:e[+-]?\d+)?)?/y,
  atom: /fun [\w@']+:[\w@']+\/\d+|[a-z\xdf-\xff][\w@\xc0-\xff]*|(?:#[A-Z][a-z]+)?<[\w.@'-]+>/y,
  escape: /[0-7]{1,3}|x\{[\da-f]{1,6}\}|x[\da-f]{2}|\^?[^]/iy,
  '"': /[^"\\]*/y,
  "'": /[^'\\]*/y,
};

const escapes = new Map(Object.entries({ b: 8, d: 127, e: 27, f: 12, n: 10, r: 13, s: 32, t: 9, v: 11 }));

class Parser {
  readonly #source: Bytes;
  #at = 0;

  constructor(source: Bytes) {
    this.#source = source;
  }

  terms(): Term[] {
    const terms: Term[] = [];
    for (this.#skipBlanks(); this.#at < this.#source.length; this.#skipBlanks()) {
      terms.push(this.#term(1));
      this.#expect('.');
    }
    return terms;
  }

  #term(depth: number): Term {
    if (depth > limits.depth) throw this.#fault(tooDeep);
    const term = (): Term => this.#term(depth + 1);
    if (this.#accept('<<')) return this.#sequence('>>', () => this.#segment()).join('');
    if (this.#accept('{')) return { tuple: this.#sequence('}', term) };
    if (this.#accept('[')) return this.#sequence(']', term);
    if (this.#accept('"')) return this.#quoted('"');
    if (this.#accept("'")) return { atom: this.#quoted("'") };
    if (this.#accept('#{')) return this.#sequence('}', () => this.#pair(term));
    const number = this.#match(tokens.number);
    if (number !== undefined) return Number(number);
    const atom = this.#match(tokens.atom);
    if (atom !== undefined) return { atom };
    throw this.#unexpected('a term');
  }

  #pair(term: () => Term): Tuple {
    const key = term();
    this.#expect('=>');
    return { tuple: [key, term()] };
  }

  /** The tail of an improper list becomes its last element. */
  #sequence<T>(close: string, item: () => T): T[] {
    const items: T[] = [];
    if (this.#accept(close)) return items;
    do items.push(item());
    while (this.#accept(',') || (close === ']' && this.#accept('|')));
    this.#expect(close);
    return items;
  }

  #segment(): Bytes {
    if (this.#accept('"')) {
      const bytes = this.#quoted('"');
      this.#accept('/utf8');
      return bytes;
    }
    const byte = Number(this.#match(tokens.number));
    if (!Number.isInteger(byte) || byte < 0 || byte > 255) throw this.#unexpected('a string or a byte');
    return String.fromCharCode(byte);
  }

  #quoted(quote: '"' | "'"): Bytes {
    let bytes = '';
    for (;;) {
      bytes += this.#match(tokens[quote]) ?? '';
      const stop = this.#source[this.#at];
      if (stop === undefined) throw this.#unexpected(quote);
      this.#at += 1;
      if (stop === quote) return bytes;
      const code = codeOf(this.#match(tokens.escape) ?? '');
      if (!(code <= 0x10ffff)) throw this.#unexpected('a character');
      bytes += code < 256 ? String.fromCharCode(code) : bytesOf(String.fromCodePoint(code));
    }
  }

  #skipBlanks(): void {
    const code = this.#source.charCodeAt(this.#at);
    if (code > 0x25) return;
    do this.#match(tokens.blank);
    while (this.#match(tokens.comment) !== undefined);
  }

  #accept(text: string): boolean {
    this.#skipBlanks();
    const isThere = this.#source.startsWith(text, this.#at);
    if (isThere) this.#at += text.length;
    return isThere;
  }

  #expect(text: string): void {
    if (!this.#accept(text)) throw this.#unexpected(`"${text}"`);
  }

  #match(token: RegExp): string | undefined {
    token.lastIndex = this.#at;
    return token.test(this.#source) ? this.#source.slice(this.#at, (this.#at = token.lastIndex)) : undefined;
  }

  #unexpected(wanted: string): Malformed {
    return this.#fault(this.#at < this.#source.length ? `${wanted} is expected` : 'a term is cut short');
  }

  #fault(reason: string): Malformed {
    return new Malformed(reason, linesIn(this.#source, Math.min(this.#at, this.#source.length - 1)));
  }
}

/** The character that follows a backslash stands for; NaN at the end of the source. */
function codeOf(escape: string): number {
  if (/^[0-7]/.test(escape)) return Number.parseInt(escape, 8);
  if (escape.length === 1) return escapes.get(escape) ?? escape.charCodeAt(0);
  return escape.startsWith('^') ? escape.charCodeAt(1) & 31 : Number.parseInt(escape.replace(/^x\{?/i, ''), 16);
}
