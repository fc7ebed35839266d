/** Which links a server prints. Output that is no terminal usually ends in a journal or a file, which others may read.
 *  Not here: the text around them (banner.ts). @module */
import type { Config } from '../../config/config.ts';
import { isRealDomain } from '../../console/link.ts';
import type { Links } from '../running-server.ts';
import type { AllLinks, Invocation } from './banner.ts';

/** The links for an output that is no terminal: those of a real domain lack their tokens, and say how to get one. */
export function linksForLog(config: Config, { domains, ...first }: AllLinks, invocation: Invocation): AllLinks {
  const withoutTokens = (domain: string, links: Links): Links => {
    const choice = domain === config.domain ? [] : ['--domain', domain];
    const command = [invocation.program, 'console', ...invocation.storeOptions, ...choice].join(' ');
    const advice = config.memory ? 'its link is printed only to a terminal' : `for a link: ${command}`;
    const shown = (link: string | undefined): string | undefined =>
      link?.includes('?') === true && isRealDomain(domain) ? `${link.slice(0, link.indexOf('?'))} (${advice})` : link;
    return { inspector: shown(links.inspector), console: shown(links.console) };
  };
  return {
    ...withoutTokens(config.domain, first),
    domains: domains?.map((links) => ({ domain: links.domain, ...withoutTokens(links.domain, links) })),
  };
}
