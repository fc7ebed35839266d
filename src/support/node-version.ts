/** Which Node the server needs. Machines, core and properties need less, and a checkout brings its own. @module */

/** The first that has `tls.getCACertificates`; `node:sqlite` is there without a flag since 22.13. */
const needed = [22, 15] as const;

/** What is wrong with a version of Node; undefined when nothing is.
 *  @param version as `process.versions.node` has it
 *  @param who what needs another
 *  @example
 *  nodeFault('20.20.2'); // 'Waystate needs Node 22.15 or later; this is 20.20.2.' */
export function nodeFault(version: string, who = 'Waystate'): string | undefined {
  const [major = 0, minor = 0] = version.split('.').map(Number);
  const isNew = major > needed[0] || (major === needed[0] && minor >= needed[1]);
  return isNew ? undefined : `${who} needs Node ${needed.join('.')} or later; this is ${version}.`;
}

/** Ends the import of an entry point on a Node that is too old, before something that is missing there does.
 *  @param entryPoint as it is imported
 *  @throws Error that says so in a sentence
 *  @internal */
export function needNode(entryPoint: string): void {
  const fault = nodeFault(process.versions.node, entryPoint);
  if (fault === undefined) return;
  // The way to here leads through nothing of the reader's.
  throw Object.assign(new Error(fault), { stack: `Error: ${fault}` });
}
