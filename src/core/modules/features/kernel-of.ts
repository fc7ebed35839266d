/** The core behind the host that extensions see, for the core's own. Not here: what every extension may use
 *  (../kernel/feature.ts). @module */
import type { Host, IqRequest } from '../../kernel/feature.ts';
import { invariant } from '../../support/invariant.ts';
import { Kernel } from '../../kernel/kernel.ts';
import type { ResourceView } from '../../state/resource-view.ts';
import { Resource } from '../../state/resources.ts';

/** The kernel that a host is. */
export function kernelOf(host: Host): Kernel {
  invariant(host instanceof Kernel, 'the extensions of the core run in the core');
  // A plugin's host is a proxy whose methods are bound to the kernel (src/server/plugins/guard.ts).
  return host.valueOf() as Kernel;
}

/** The mutable resource behind a view. */
export function resourceOf(view: ResourceView): Resource {
  invariant(view instanceof Resource, 'the extensions of the core are given the resources of the core');
  return view;
}

/** A request as the core makes it, for a handler of the core's own that changes the resource. */
export interface CoreRequest extends IqRequest {
  readonly resource: Resource | undefined;
}

/** Whether a component asks in the name of the account that is asked, which exists then (privileges/requests.ts). */
export const isPrivileged = ({ source, from, account }: IqRequest): boolean =>
  source === 'component' && from.bare === account;
