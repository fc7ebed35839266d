/** A reporter of vitest that sends the result of each test to the process that has started it (tests.ts).
 *  @module */
import type { Progress } from '../../inspector/data/checkout.ts';

/** The result of a test, or why the file of the tests has failed as a whole. */
export type Reported =
  { readonly statement: string; readonly isHolding: boolean; readonly message: string } | { readonly fault: string };

type Errors = readonly { readonly message: string; readonly diff?: string }[];

interface TestCase {
  readonly name: string;
  result(): { readonly state: string; readonly errors?: Errors };
}

const send = (reported: Reported | Progress): Promise<unknown> => new Promise((sent) => process.send?.(reported, sent));

/** An assertion's message abbreviates the values, so the lines in which they differ follow it. */
function messageOf([error]: Errors = []): string {
  const differences = error?.diff?.split('\n').filter((line) => /^[-+] /.test(line)) ?? [];
  return [error?.message ?? '', ...differences].join('\n');
}

export default class CheckReporter {
  #done = 0;
  /** A test says itself how far all have come. */
  #isAnnotated = false;

  onTestCaseAnnotate(_: TestCase, { type, message }: { readonly type: string; readonly message: string }): void {
    this.#isAnnotated ||= type === 'progress';
    if (type === 'progress') void send(JSON.parse(message) as Progress);
  }

  onTestCaseResult(test: TestCase): Promise<unknown> {
    const { state, errors } = test.result();
    if (!this.#isAnnotated) void send({ done: (this.#done += 1) });
    return send({ statement: test.name, isHolding: state === 'passed', message: messageOf(errors) });
  }

  async onTestRunEnd(files: readonly { errors(): Errors }[], unhandled: Errors): Promise<void> {
    const [error] = [...files.flatMap((file) => file.errors()), ...unhandled];
    if (error !== undefined) await send({ fault: error.message });
  }
}
