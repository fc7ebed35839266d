/** Operations of the program around a core, which administrators run as ad-hoc commands. All of it is data, so a trace
 *  has it and a replay needs no program. Forms travel as XML, which traces redact. Not here: the commands
 *  (features/commands/operations.ts), the operations (src/server/operations). @module */
import type { StanzaErrorCondition } from '../../../machines/vocabulary.ts';

/** The node of an operation's command, which is also its FORM_TYPE, is this and the operation's name. */
export const operationNodePrefix = 'urn:waystate:operations#';

/** An operation as clients are offered it. */
export interface OfferedOperation {
  /** Such as `rooms.create`. */
  readonly name: string;
  readonly title: string;
  readonly description: string;
  /** The fields of its form (XEP-0004 §3.2). Without any, it runs at once. */
  readonly fields: readonly {
    readonly var: string;
    readonly type: string;
    readonly label: string;
    readonly isRequired?: boolean;
    readonly values?: readonly string[];
    readonly options?: readonly (readonly [value: string, label: string])[];
  }[];
}

/** Asks the driver to perform an operation. It travels as a `store` effect, as a `VerdictRequest` does and for the same
 *  reasons (kernel/promised.ts). */
export interface OperationRequest {
  readonly op: 'operation.perform';
  readonly name: string;
  /** The full JID of the administrator, and the `origin` of her stream. */
  readonly by: string;
  readonly origin: string | undefined;
  /** The submitted form. */
  readonly xml: string;
}

/** The result as a form, or why the operation was refused. A trace hides the form, so what the core acts on stands
 *  beside it: the `room` of the result. */
export type OperationReply =
  | { readonly xml: string; readonly room?: string }
  | { readonly condition: StanzaErrorCondition; readonly text: string };

export const isOperationRequest = (request: { readonly op: string }): request is OperationRequest =>
  request.op === 'operation.perform';
