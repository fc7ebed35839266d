/** Streams an XML file of any length: the caller chooses which elements to enter, and which to take whole. The core's
 *  reader can't do this, since XMPP streams forbid comments and other encodings, and have no lines. @module */
import type { Element } from 'ltx';
import { SaxesParser } from 'saxes';
import { encodingOf } from '../../runtime/saved-text.ts';
import { openElement, outerScope } from './elements.ts';
import type { Scope } from './elements.ts';
import { chunksOf, InputError, limits, Malformed, tooDeep, tooLong } from './input.ts';
import type { OnRead } from './input.ts';

/** Decides about an element by its start tag, which always has `xmlns`. With undefined the element is passed over.
 *  Each of these functions may throw Malformed. */
export type Visitor = (
  start: Element,
) => { readonly enter: Visitor } | { readonly take: (element: Element) => void } | undefined;

interface Open {
  readonly scope: Scope;
  readonly visit?: ReturnType<Visitor>;
  /** Set within an element that is taken whole. */
  readonly element?: Element;
}

/** Reads a file. Entities that a DOCTYPE declares are never expanded.
 *  @throws InputError with the line and the column of the first mistake */
export function readXml(file: string, root: Visitor, onRead: OnRead): void {
  const parser = new SaxesParser();
  const stack: Open[] = [{ scope: outerScope(''), visit: { enter: root } }];
  /** The position since which the parser or this function holds all that was read. */
  let heldFrom = 0;
  const checkLength = (): void => {
    if (parser.position - heldFrom > limits.length) throw new Malformed(tooLong);
  };
  const addText = (text: string): void => void stack.at(-1)?.element?.t(text);
  parser.on('text', addText);
  parser.on('cdata', addText);
  parser.on('error', ({ message }) => {
    throw new Malformed(message.replace(/^\d+:\d+: |\.$/g, '').slice(0, 200));
  });
  parser.on('opentag', ({ name, attributes }) => {
    if (stack.length > limits.depth) throw new Malformed(tooDeep);
    const outer = stack.at(-1) as Open;
    const [element, scope] = openElement(name, attributes, outer.scope);
    if (outer.element !== undefined) return void stack.push({ scope, element: outer.element.cnode(element) });
    checkLength();
    heldFrom = parser.position;
    const visit = outer.visit !== undefined && 'enter' in outer.visit ? outer.visit.enter(element) : undefined;
    const isTaken = visit !== undefined && 'take' in visit;
    stack.push(isTaken ? { scope, visit, element } : { scope: { ...scope, namespace: undefined }, visit });
  });
  parser.on('closetag', () => {
    const { visit, element } = stack.pop() as Open;
    if (stack.at(-1)?.element !== undefined) return;
    checkLength();
    heldFrom = parser.position;
    if (element !== undefined && visit !== undefined && 'take' in visit) visit.take(element);
  });
  try {
    for (const text of textsOf(file, onRead)) {
      parser.write(text);
      checkLength();
    }
    parser.close();
  } catch (error) {
    if (!(error instanceof Malformed)) throw error;
    throw new InputError(file, parser.line, `${error.message} (column ${parser.column})`);
  }
}

/** The text of a file, in the encoding that its first bytes or its declaration tell. */
function* textsOf(file: string, onRead: OnRead): Generator<string> {
  let decoder: InstanceType<typeof TextDecoder> | undefined;
  for (const chunk of chunksOf(file, onRead)) {
    const isFirst = decoder === undefined;
    decoder ??= decoderFor(chunk);
    let text: string;
    try {
      text = decoder.decode(chunk, { stream: true });
    } catch {
      // The parser gets the text before the first invalid byte, so that it knows the line.
      const rest = new TextDecoder(decoder.encoding).decode(chunk);
      yield (isFirst ? rest : rest.replace(/^\ufffd{1,3}/, '')).split('\ufffd', 1)[0] ?? '';
      throw new Malformed(`the text is not in ${decoder.encoding.toUpperCase()}; save the file as UTF-8`);
    }
    yield text;
  }
}

function decoderFor(start: Buffer): InstanceType<typeof TextDecoder> {
  // This matches only where ASCII is one byte each and there is no byte-order mark, so UTF-16 can't be true.
  const declared = /^<\?xml[^>]*\sencoding\s*=\s*["'](?!utf-?16)([\w.-]+)/i.exec(start.toString('latin1', 0, 200))?.[1];
  try {
    return new TextDecoder(declared ?? encodingOf(start), { fatal: true });
  } catch {
    throw new Malformed(`the encoding ${declared} is not supported; save the file as UTF-8`);
  }
}
