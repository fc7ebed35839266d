/** `npm run prove`: theorems about one resource or message that hold for any number of steps, proved by induction over
 *  the machines' tables, and the assumptions under which they hold for any number of users, rooms and messages.
 *  @module */
try {
  // An edited machine may already throw while it is loaded.
  (await import('../support/supported.ts')).requireSupportedMachines();
  const { run } = await import('../prove/command.ts');
  process.exitCode = (await run()) ? 0 : 1;
} catch (error) {
  const cause = (await import('../../src/machine-formats/source/targets.ts')).refusalBehind(error) ?? error;
  console.error(`Nothing is proved. ${cause instanceof Error ? cause.message : String(cause)}`);
  process.exitCode = 1;
}
