/** `waystate check`: tests a server's setup without starting a server, and says how to fix what it finds. Not here:
 *  the checks (src/server/check). @module */
import { checkAll, type SubjectFinding } from '../../server/check/all.ts';
import { PublicDns } from '../../server/check/dns.ts';
import { ok, warning, type Finding } from '../../server/check/finding.ts';
import { ownerOf } from '../../stores/sqlite/owner.ts';
import type { Config, ConfigArguments } from '../../config/config.ts';
import { environmentSources } from '../../config/environment.ts';
import { statusAt } from '../../server/control/control.ts';
import { chosenOrAll, loadDomains } from '../domains.ts';
import { counted, misused, type Outcome } from '../terminal/outcome.ts';
import { printable } from '../../support/printable.ts';

/** Runs all checks, for the chosen domain or for all.
 *  @param resolver the name server to ask in place of the system's
 *  @returns 1 if there is an error; warnings alone give 0
 *  @throws (rejects) ConfigError, as `serve` would */
export async function check(args: ConfigArguments, resolver?: string): Promise<Outcome> {
  const warnings: Finding[] = [];
  const domains = loadDomains(args, (sentence) => warnings.push(warning(sentence)), true);
  const dns = dnsAt(resolver);
  if (dns === undefined) return misused('--resolver must be an IP address, such as 192.0.2.1 or 127.0.0.1:5353.');
  const withoutFile = environmentSources(args.env ?? {}).length > 0 ? 'the environment' : 'the defaults';
  // The ports are the process's, also where a domain has been added to the file since the start.
  const isRunning = await isServed(domains.all[0]);
  // Of a domain that only the data directory shows, the configuration is not known.
  const configs = domains.areFound ? [domains.chosen ?? domains.all[0]] : chosenOrAll(domains);
  if (domains.areFound)
    warnings.push(warning('The data directory has several domains.', 'Name their file with --config.'));
  const served = domains.all.map(({ domain }) => domain);
  const sections: SubjectFinding[][] = [];
  // One at a time, because each tries to open the ports.
  for (const config of configs) {
    const own = [ok(`${args.file ?? withoutFile}, for ${config.domain}`), ...warnings.splice(0)];
    const ofFile = own.map((finding) => ({ subject: 'Configuration', ...finding }));
    sections.push([...ofFile, ...(await checkAll(config, { isRunning, dns, served }))]);
  }
  const findings = sections.flat();
  const count = (wanted: Finding['level']): number => findings.filter(({ level }) => level === wanted).length;
  const lines = sections.flatMap((section) => [...section.flatMap((each) => linesOf(each.subject, each)), '']);
  const summary = `${counted(count('error'), 'error')}, ${counted(count('warning'), 'warning')}.`;
  return { exitCode: count('error') > 0 ? 1 : 0, output: [...lines.map(printable), summary].join('\n') };
}

function dnsAt(resolver: string | undefined): PublicDns | undefined {
  // Node aborts the process for port 0.
  if (resolver !== undefined && /[\]\d]:0+$/.test(resolver)) return undefined;
  try {
    return new PublicDns(resolver);
  } catch {
    return undefined;
  }
}

/** Whether a server has the data directory now. The description of its owner outlasts a crash. */
async function isServed({ memory, data }: Config): Promise<boolean> {
  const control = memory ? undefined : ownerOf(data)?.control;
  return control !== undefined && (await statusAt(control).catch(() => undefined)) !== undefined;
}

function linesOf(subject: string, finding: Finding): readonly string[] {
  const head = `${finding.level.padEnd(9)}${subject.padEnd(15)}`;
  const fix = finding.level === 'ok' ? undefined : finding.fix;
  return [head + finding.text, ...(fix === undefined ? [] : [`${' '.repeat(head.length)}Fix: ${fix}`])];
}
