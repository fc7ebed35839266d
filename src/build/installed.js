/** Ends the process with one line of advice if the checkout's packages are not installed. The scripts of a reader's
 *  first commands run this file first, since Node would report a missing package with a stack trace. @module */
try {
  import.meta.resolve('xstate');
} catch {
  console.error('The dependencies of Waystate are not installed. Run "npm ci" first.');
  process.exit(1);
}
