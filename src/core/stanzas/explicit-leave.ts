/** Tells a client's own leave from the unavailable presence that the server sends a room in its name, as at a logout.
 *  The mark is an attribute, so it travels to the room's home, and no room passes it on to its occupants. Spec:
 *  XEP-0045 §7.14, RFC 6121 §4.6.3. @module */
import { Element } from 'ltx';

const MARK = 'explicit-leave';

/** A marked copy of unavailable presence that a client has addressed to a room of this server. */
export function asExplicitLeave({ name, attrs, children }: Element): Element {
  const marked = new Element(name, { ...attrs, [MARK]: 'true' });
  marked.children = children;
  return marked;
}

/** Whether presence has that mark. */
export const isExplicitLeave = ({ attrs }: Element): boolean => attrs[MARK] === 'true';
