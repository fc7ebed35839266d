/** Which requests are for the public pages. Everything else of them is loaded at the first visit (site.ts). @module */
import { landingPath } from '../../core/modules/features/invitations/link.ts';
import type { PageHandler } from '../../runtime/listeners/http-door.ts';
import type { CountAttempt } from '../../runtime/logins/throttle.ts';
import type { OperatedServer } from '../operations/operation.ts';
import { passwordPath } from '../changes/password-links.ts';
import type { Site } from './site.ts';

/** Makes the handler.
 *  @param started resolves once the server has started, which is a moment after its ports have opened
 *  @param count the counter of failures, where several processes share one */
export function pageHandler(started: Promise<OperatedServer>, count: CountAttempt | undefined): PageHandler {
  let site: Promise<Site> | undefined;
  const load = async (): Promise<Site> => new (await import('./site.ts')).Site(await started, count);
  return {
    serves: (path) => path === '/' || path.startsWith(landingPath) || path.startsWith(passwordPath),
    answer(request, response, visit) {
      (site ??= load()).then((loaded) => loaded.answer(request, response, visit)).catch(() => response.destroy());
    },
  };
}
