/** What the pages of invitations and of password links have in common. Not here: the throttling of guesses, which
 *  site.ts does for both. @module */
import type { OperatedServer } from '../operations/operation.ts';
import type { Page } from './html.ts';

/** A request for a page. */
export interface Visit {
  readonly server: OperatedServer;
  readonly path: string;
  /** The client's IP address. */
  readonly client: string;
  readonly userAgent: string;
}

/** The page of a link that works once. */
export interface LinkPage<Link> {
  /** The link that the path names, if it is valid. Changes nothing. */
  find(visit: Visit): Promise<Link | undefined>;
  show(visit: Visit, link: Link): Page;
  submit(visit: Visit, link: Link, form: URLSearchParams): Promise<Page>;
  /** The page of a link that is not valid. It is the same whether or not the link ever was.
   *  @param form what was submitted: after a double click, the browser shows only the answer to the second one */
  invalid(visit: Visit, form?: URLSearchParams): Page;
}
