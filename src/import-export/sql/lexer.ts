/** Cuts SQL into tokens as it streams by, so a statement may have any length. The maintained parsers build a tree of a
 *  whole statement, and know neither HSQLDB's files nor the rows of `COPY`. Not here: the grammar (statements.ts).
 *  @module */
import { limits, linesIn, Malformed, tooLong } from '../syntax/input.ts';

export type Dialect = 'hsqldb' | 'postgres' | 'mysql';

/** A `word` is a keyword or a name without quotes, in lower case; so is a `name`, which had quotes. */
export interface Token {
  readonly kind: 'word' | 'name' | 'string' | 'number' | 'symbol' | 'comment' | 'end';
  readonly text: string;
}

/** How many characters after a token must be known, since they could belong to it, as in `$tag$`. */
const lookahead = 128;

const space = /[ \t-\r]*/y;
const word = /[A-Za-z_\x80-\uffff][\w$\x80-\uffff]*/y;
const number = /0x[\dA-Fa-f]+|\d+(?:\.\d*)?(?:[Ee][+-]?\d+)?/y;
const dollarQuote = /\$(?:[A-Za-z_]\w{0,63})?\$/y;
const quoteOrEscape = /['\\]/g;

const mysqlEscapes: Readonly<Record<string, string>> = {
  ...{ 0: '\0', b: '\b', n: '\n', r: '\r', t: '\t', Z: '\x1a' },
  ...{ '%': '\\%', _: '\\_' },
};
const postgresEscapes: Readonly<Record<string, string>> = { b: '\b', f: '\f', n: '\n', r: '\r', t: '\t', v: '\v' };

/** The byte that PostgreSQL writes as a backslash and this, in a string or a row of `COPY`. */
export function postgresByteOf(escape: string): string {
  const code = /^[0-7]/.test(escape) ? parseInt(escape, 8) : escape.length > 1 ? parseInt(escape.slice(1), 16) : -1;
  return code < 0 ? (postgresEscapes[escape] ?? escape) : String.fromCharCode(code & 0xff);
}

/** The tokens of a text. */
export class Lexer {
  /** Whether a backslash in a string begins an escape. A dump of PostgreSQL can switch that on. */
  hasEscapes: boolean;
  readonly #dialect: Dialect;
  readonly #chunks: Iterator<string>;
  readonly #onComment: (text: string) => void;
  #text = '';
  #at = 0;
  /** The line at which `#text` begins. */
  #firstLine = 1;
  #peeked: Token | undefined;

  /** @param onComment is given each comment, which is no token otherwise */
  constructor(chunks: Iterable<string>, dialect: Dialect, onComment: (text: string) => void = () => {}) {
    this.#chunks = chunks[Symbol.iterator]();
    this.#dialect = dialect;
    this.#onComment = onComment;
    this.hasEscapes = dialect === 'mysql';
  }

  /** The line up to which the text has been read. */
  get line(): number {
    return this.#firstLine + linesIn(this.#text, this.#at);
  }

  /** @throws Malformed for a token that is too long or has no end */
  peek(): Token {
    while (this.#peeked === undefined) {
      const token = this.#read();
      if (token.kind === 'comment') this.#onComment(token.text);
      else this.#peeked = token;
    }
    return this.#peeked;
  }

  /** @throws Malformed as {@link peek} does */
  next(): Token {
    const token = this.peek();
    this.#peeked = undefined;
    return token;
  }

  /** Takes the next token if it is this keyword or symbol. */
  accept(text: string): boolean {
    const token = this.peek();
    if (token.text !== text || (token.kind !== 'word' && token.kind !== 'symbol')) return false;
    this.#peeked = undefined;
    return true;
  }

  /** @throws Malformed unless the next token is this keyword or symbol */
  expect(text: string): void {
    if (this.accept(text)) return;
    throw new Malformed(this.peek().kind === 'end' ? 'a statement is cut off' : `expected is "${text.toUpperCase()}"`);
  }

  /** The rest of the line after the last token that was taken, with its line break if it has one; empty at the end.
   *  @throws Malformed for a line that is too long */
  readLine(): string {
    while (!this.#text.includes('\n', this.#at) && this.#readMore());
    const start = this.#at;
    this.#advance(this.#text.indexOf('\n', start) + 1 || this.#text.length);
    return this.#text.slice(start, this.#at);
  }

  /** Closes the file, if the text comes from one. */
  close(): void {
    this.#chunks.return?.();
  }

  #read(): Token {
    for (;;) {
      this.#at = this.#endOf(space, this.#at);
      const [kind, end] = this.#measure();
      if ((end < 0 || end + lookahead > this.#text.length) && this.#readMore()) continue;
      if (end < 0) throw new Malformed(`a ${kind} has no end`);
      const start = this.#at;
      this.#advance(end);
      return { kind, text: this.#valueOf(kind, this.#text.slice(start, end)) };
    }
  }

  /** The kind of the next token, and its end, or -1 if that has not been read yet. */
  #measure(): readonly [Token['kind'], number] {
    const [text, at] = [this.#text, this.#at];
    const [first, second] = [text[at], text[at + 1]];
    if (first === undefined) return ['end', at];
    if (first === ',' || first === '(' || first === ')') return ['symbol', at + 1];
    if (first === "'") return ['string', this.hasEscapes ? this.#endOfEscaped(at) : this.#endOfQuoted(at)];
    if (first === '"' || first === '`') return ['name', this.#endOfQuoted(at)];
    if (first >= '0' && first <= '9') return ['number', this.#endOf(number, at)];
    if (first === '/' && second === '*') return ['comment', this.#after('*/', at + 2)];
    if ((first === '-' && second === '-') || (first === '#' && this.#dialect === 'mysql'))
      return ['comment', text.indexOf('\n', at) + 1 || text.length];
    if (this.#dialect === 'postgres') {
      if (first === 'E' && second === "'") return ['string', this.#endOfEscaped(at + 1)];
      const end = first === '$' ? this.#endOf(dollarQuote, at) : at;
      if (end > at) return ['string', this.#after(text.slice(at, end), end)];
    }
    const end = this.#endOf(word, at);
    return end > at ? ['word', end] : ['symbol', at + 1];
  }

  #valueOf(kind: Token['kind'], written: string): string {
    const quote = written.charAt(0);
    if (kind === 'word') return written.toLowerCase();
    if (kind === 'name') return written.slice(1, -1).toLowerCase();
    if (kind !== 'string') return written;
    if (quote === '$') return written.slice(written.indexOf('$', 1) + 1, -written.indexOf('$', 1) - 1);
    const inner = written.slice(quote === 'E' ? 2 : 1, -1);
    if (quote !== 'E' && !this.hasEscapes) return inner.replaceAll("''", "'");
    if (this.#dialect === 'mysql')
      return inner.replace(/\\([^])|''/g, (_, escape = "'") => mysqlEscapes[escape as string] ?? escape);
    return inner.replace(/\\([0-7]{1,3}|x[\dA-Fa-f]{1,2}|[^])|''/g, (_, escape = "'") => postgresByteOf(escape));
  }

  /** The end of a sticky pattern's match, or `at` without one. */
  #endOf(pattern: RegExp, at: number): number {
    pattern.lastIndex = at;
    return pattern.test(this.#text) ? pattern.lastIndex : at;
  }

  #after(ending: string, from: number): number {
    const at = this.#text.indexOf(ending, from);
    return at < 0 ? -1 : at + ending.length;
  }

  /** A quote is escaped by doubling it. */
  #endOfQuoted(at: number): number {
    const quote = this.#text.charAt(at);
    let end = this.#after(quote, at + 1);
    while (end >= 0 && this.#text[end] === quote) end = this.#after(quote, end + 1);
    return end;
  }

  #endOfEscaped(at: number): number {
    for (quoteOrEscape.lastIndex = at + 1; quoteOrEscape.test(this.#text); quoteOrEscape.lastIndex += 1) {
      const end = quoteOrEscape.lastIndex;
      if (this.#text[end - 1] === "'" && this.#text[end] !== "'") return end;
    }
    return -1;
  }

  #advance(end: number): void {
    if (end - this.#at > limits.length) throw new Malformed(tooLong);
    this.#at = end;
  }

  /** Doubles the unread text, so that measuring a long token again and again takes linear time.
   *  @returns false at the end of the text */
  #readMore(): boolean {
    const unread = this.#text.length - this.#at;
    if (unread > limits.length + lookahead) throw new Malformed(tooLong);
    let added = '';
    while (added.length <= unread) {
      const chunk = this.#chunks.next();
      if (chunk.done) break;
      added += chunk.value;
    }
    if (added === '') return false;
    this.#firstLine = this.line;
    this.#text = this.#text.slice(this.#at) + added;
    this.#at = 0;
    return true;
  }
}
