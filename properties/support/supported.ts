/** The first step of each command that checks the machines. @module */
import { checkMachines } from '../../src/machine-formats/source/derived.ts';
import { UnsupportedMachineError } from '../../src/machine-formats/source/refusal.ts';

/** Ends the process with file, line and remedy if a machine has something that the checks can't follow. */
export function requireSupportedMachines(): void {
  try {
    checkMachines();
  } catch (error) {
    if (!(error instanceof UnsupportedMachineError)) throw error;
    console.error(error.message);
    process.exit(1);
  }
}
