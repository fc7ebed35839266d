/** What a delivery decision knows of one route of the composed system. Not here: the decision (machines/whether.ts,
 *  machines/which.ts). @module */
import { viewOf as viewOfStates } from '../../machines/resource/view.ts';
import type { Variant } from './generation.ts';
import type { Observed } from './monitors.ts';

/** What whether.ts and which.ts read. */
export interface View {
  readonly isDraining: boolean;
  readonly hasOptedOut: boolean;
  readonly isAvailable: boolean;
  readonly priority: number;
  /** Absent in the composed system, where a user who may come back has one resource. */
  readonly isDetached?: boolean;
}

/** The view of a resource; undefined when the decision doesn't see it.
 *  @param eligible what a wrong server takes for eligible
 *  @example
 *  viewOf({ isRouted: true, route: 'open', presence: 'connected' }, 0); // { isDraining: false, hasOptedOut: false, isAvailable: false, priority: 0 } */
export function viewOf(
  { isRouted, route, presence }: Pick<Observed, 'isRouted' | 'route' | 'presence'>,
  priority: number,
  eligible?: Variant['eligible'],
): View | undefined {
  if (!isRouted) return undefined;
  const { isDraining, hasOptedOut, isAvailable } = viewOfStates(route, presence);
  if (eligible === 'available only' && !isAvailable) return undefined;
  return { isDraining: isDraining && eligible !== 'draining too', hasOptedOut, isAvailable, priority };
}
