/** Tells a session's login machine what its client sends. Spec: RFC 3921 §3, DESIGN D22. Not here: the machine
 *  (machines/sessions/login.ts), the answer to `<session/>` (features/session.ts). @module */
import type { Element } from 'ltx';
import type { Kernel } from '../kernel/kernel.ts';
import type { Resource } from '../state/resources.ts';
import { NS } from '../xml/namespaces.ts';

/** Processes an element that may end the wait of a login. What has waited goes before its answer, but behind presence,
 *  which may opt out, and behind `<enable/>`, which has it counted. */
export function receiveDuringLogin(kernel: Kernel, resource: Resource, element: Element, receive: () => void): void {
  const { name, attrs } = element;
  const isSession = name === 'iq' && attrs.type === 'set' && element.getChild('session', NS.session) !== undefined;
  const goesFirst = name === 'presence' || name === 'enable';
  if (goesFirst) receive();
  if (resource.login.hasTag('awaitsElement'))
    kernel.advance(resource, { type: isSession ? 'session.requested' : 'element.received' });
  if (!goesFirst) receive();
}
