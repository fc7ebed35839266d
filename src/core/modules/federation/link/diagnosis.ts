/** Finds why a link has failed, from what its stream has brought. Spec: RFC 6120 §4.9, §5.4, §13.7.2, XEP-0220 §2.4.
 *  Not here: the words (kernel/link-cause.ts). @module */
import type { Element } from 'ltx';
import type { FederationConfig } from '../../../config/config.ts';
import type { Channel, Input } from '../../../input.ts';
import type { LinkCause } from '../../../kernel/link-cause.ts';
import { childElements } from '../../../stanzas/stanza.ts';
import { isStreamError } from '../../../streams/error.ts';
import { NS } from '../../../xml/namespaces.ts';
import { vouchesFor } from '../certificate.ts';

/** The condition of an error. It goes into logs and errors, so it is no text of the other server's choice. */
function conditionIn(error: Element | undefined): Pick<LinkCause, 'condition'> {
  const name = error && childElements(error).find((child) => child.name !== 'text')?.name;
  return name !== undefined && /^[a-z-]{1,32}$/.test(name) ? { condition: name } : {};
}

/** The conditions of a server that wants a certificate in place of a key (XEP-0220 §2.5), or knows no dialback. */
const withoutDialback: readonly (string | undefined)[] = ['not-authorized', 'feature-not-implemented'];

function dialbackCause(result: Element): LinkCause {
  const error = conditionIn(result.getChild('error'));
  if (result.attrs.type === 'invalid') return { code: 'dialback-refused', ...error };
  return { code: withoutDialback.includes(error.condition) ? 'own-certificate-refused' : 'dialback-failed', ...error };
}

/** Of one stream that this server has opened. */
export class Diagnosis {
  readonly #federation: FederationConfig;
  readonly #domain: string;
  #channel: Channel | undefined;
  #hasHeader = false;
  #isSecuring = false;
  /** What the other server has said, or the runtime has found. */
  #known: LinkCause | undefined;

  constructor(federation: FederationConfig, domain: string) {
    this.#federation = federation;
    this.#domain = domain;
  }

  note(input: Input): void {
    if (input.type === 'connect.failed') this.#known = { code: input.cause ?? 'unreachable' };
    if (input.type === 'stream.header') this.#hasHeader = input.header.wellNamed && input.header.xmlns === NS.server;
    if (input.type === 'stream.broken') this.#known ??= { code: 'not-xmpp' };
    if (input.type === 'stream.element') this.#read(input.element);
    if (input.type !== 'stream.opened' && input.type !== 'tls.established') return;
    this.#channel = input.channel;
    this.#isSecuring = false;
  }

  #read(element: Element): void {
    const { xmlns, type } = element.attrs;
    if (xmlns === NS.tls) this.#isSecuring = true;
    if (isStreamError(element)) this.#known ??= { code: 'stream-error', ...conditionIn(element) };
    if (xmlns === NS.dialback && element.name === 'result' && type !== 'valid') {
      this.#known ??= dialbackCause(element);
    }
  }

  /** @param event at which the link's machine has given up */
  causeAt(event: string): LinkCause {
    if (event === 'features.received' || event === 'sasl.failed') return { code: this.#whyNothingIsLeft() };
    if (this.#known !== undefined) return this.#known;
    if (this.#channel === undefined) return { code: 'unreachable' };
    if (this.#isSecuring) return { code: 'tls-failed' };
    // Only a wrong header or an element out of place fails a stream by itself.
    if (!this.#hasHeader || event === 'stream.failed') return { code: 'not-xmpp' };
    return { code: event.startsWith('xstate.after') ? 'silent' : 'closed' };
  }

  /** In the order of offer.ts. */
  #whyNothingIsLeft(): LinkCause['code'] {
    const { secure = false, certified, certificateFault } = this.#channel ?? {};
    const { tlsRequired, dialback } = this.#federation;
    if (!secure && (tlsRequired || !dialback)) return 'no-tls';
    if (dialback || vouchesFor(certified, this.#domain)) return 'own-certificate-refused';
    return `certificate-${certificateFault ?? 'name'}`;
  }
}
