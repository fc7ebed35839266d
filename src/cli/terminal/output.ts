/** What the command line prints, and its exit code. @module */
import type { Outcome } from './outcome.ts';

/** Prints what a command has come to, and sets the exit code. */
export async function report(command: Promise<Outcome>): Promise<void> {
  const { exitCode, output, complaint } = await command;
  if (output) print(process.stdout, output);
  if (complaint) print(process.stderr, `waystate: ${complaint}`);
  process.exitCode = exitCode;
}

export function warn(sentence: string): void {
  print(process.stderr, `waystate: warning: ${sentence}`);
}

export function print(stream: NodeJS.WritableStream, text: string): void {
  stream.write(`${text}\n`);
}
