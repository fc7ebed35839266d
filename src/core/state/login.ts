/** A SASL2 log-in that is under way: data. Not here: its steps (streams/sasl2.ts). @module */
import type { Element } from 'ltx';
import type { LoginToken, UpgradeStep } from '../input.ts';

/** A log-in by SASL2, from the client's request to the answer (XEP-0388 §2.3, §2.6). */
export interface Login {
  /** `<authenticate/>`, with all that the client asks for in one go. */
  readonly request: Element;
  /** What is still to be done, in order. */
  readonly steps: ('resume.requested' | 'bind.requested' | 'sasl2.completed')[];
  /** What has come of the rest, as it will be said. */
  readonly results: string[];
  /** Where the archive of the account begins and ends, as it is said. */
  archive?: string;
  /** What SASL has to say with its success, in base64. */
  data?: string | undefined;
  /** The step of an upgrade task that the client is to answer (XEP-0480). */
  upgrade?: UpgradeStep | undefined;
  token?: LoginToken | undefined;
}
