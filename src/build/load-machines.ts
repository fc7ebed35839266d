/** Loads the machines for a command of a checkout, and ends the process with the line of a misspelt target. @module */
await import('../machine-formats/source/derived.ts').catch(async (error: unknown) => {
  const refusal = (await import('../machine-formats/source/targets.ts')).refusalBehind(error);
  if (refusal === undefined) throw error;
  console.error(refusal.message);
  process.exit(2);
});
