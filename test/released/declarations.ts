/** What the release exported: the report of then (docs/reference/api-report.md) as a module, and for each export the
 *  statements that a program can make of today's when it could make them of that. Not here: the compiler, who judges
 *  them (judge.ts). @module */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import ts from 'typescript';
import { textAt, type Commit } from './history.ts';

const { factory, SyntaxKind } = ts;

/** One export of the release. */
export interface Released {
  /** The entry point that it is of, such as `waystate/core`. */
  readonly from: string;
  readonly name: string;
  readonly kind: 'value' | 'class' | 'type';
}

/** What a release exported. */
export interface Release {
  /** Every export, by the entry point that the report has it under. */
  readonly exports: readonly Released[];
  /** The report as one module. Whoever has an object of a class has got it from today's, so that is what the name
   *  stands for; what the class was has `Then` behind its name. */
  readonly module: string;
}

/** @param unnamed what this report speaks of beside unnamed.d.ts
 *  @param clarify rewrites the passages of the report in which a name means something else than elsewhere */
function readReport(commit: Commit, unnamed = '', clarify = (report: string) => report): Release {
  const report = clarify(textAt(commit, 'docs/reference/api-report.md'));
  const sections = [...report.matchAll(/^## (\S+)\n[\s\S]*?^```text\n([\s\S]*?)^```/gm)].map(
    ([, from = '', text = '']) => ({ from, text }),
  );
  const exports = sections.flatMap(({ from, text }) =>
    [...text.matchAll(/^(\w+) (\w+)/gm)].map(([, keyword = '', name = '']) => {
      const kind = keyword === 'class' ? 'class' : keyword === 'function' || keyword === 'const' ? 'value' : 'type';
      return { from, name, kind } as const;
    }),
  );
  const classes = exports
    .filter(({ kind }) => kind === 'class')
    .map(({ from, name }) => `import { ${name} } from '${from}';\nexport { ${name} };`);
  const declarations = sections.map(({ text }) =>
    text
      .replaceAll(/import\("\.\.?\/(?:engine\/)?step\.[jt]s"\)\./g, '')
      .replaceAll(/(?<=implements |actors\?: )Source\b/g, 'ActorSource')
      .replace(/^class (\w+)/gm, 'class $1Then')
      .replace(/^(?=\w)/gm, 'export declare '),
  );
  // The inspector's `Source` makes way for that of a stanza, which is exported.
  const common = readFileSync(join(import.meta.dirname, 'unnamed.d.ts'), 'utf8').replaceAll(
    /\bSource\b/g,
    'ActorSource',
  );
  const texts = [common, unnamed, 'declare const brand: unique symbol;', ...classes, ...declarations];
  return { exports, module: withoutIdentity(texts.join('\n')) };
}

const laterReleaseOf = (commit: Commit): Release =>
  readReport(
    commit,
    `import type { Scheduler } from 'fast-check';
import type { Server } from 'node:http';
import type { ActorOptions, ActorRefFrom, AnyActorLogic, AnyActorRef, EventObject } from 'xstate';
import type { ActorLogic, ActorRef, ContextFrom, Snapshot, StateValueFrom } from 'xstate';
interface SentByServer extends Omit<Fate, 'fate' | 'id'> {
  readonly id: string;
  readonly fate: Fate['fate'] | 'pending';
}
type ArchiveRange = Readonly<{ limit?: number; before?: string; after?: string; start?: Date; end?: Date }>;
type LinkCauseCode =
  | 'dns' | 'refused' | 'unreachable' | 'not-xmpp' | 'no-tls' | 'tls-failed' | 'certificate-expired'
  | 'certificate-not-yet-valid' | 'certificate-self-signed' | 'certificate-untrusted' | 'certificate-name'
  | 'own-certificate-refused' | 'dialback-refused' | 'dialback-failed' | 'stream-error' | 'closed' | 'silent'
  | 'stopping';`,
    (report) =>
      report
        .replaceAll('Observer<InspectionEvent>', "import('xstate').$&")
        // Two entry points export a `SentMessage`, and the report has only that of `waystate/properties`.
        .replace('Promise<SentMessage>', 'Promise<SentByServer>')
        // The same goes for `HistoryOptions`.
        .replaceAll('options?: HistoryOptions', 'options?: ArchiveRange')
        .replace('keyof typeof sentences', 'LinkCauseCode')
        .replaceAll(/\bRoomAnswer\b/g, 'Extract<ResourceEvent, { type: `room.${string}` }>')
        // A property has no overloads (`comparable`), so only the general one is compared.
        .replace(/^ {4}send\(to: 'server',.*\n/m, '')
        // All overloads of `on` and of `filter` are compared, as one type.
        .replace(/^ {4}on<T .*\n( {4}on[(<].*\n)+/m, (overloads) => {
          const types = [...overloads.matchAll(/on(.*\)): \(\) => void;/g)].map(
            ([, each]) => `(${each} => () => void)`,
          );
          return `    on: ${types.join(' & ')};\n`;
        })
        .replace(/^ {4}filter(<.*\)): (.*);\n {4}filter(.*\)): (.*);$/m, '    filter: ($1 => $2) & ($3 => $4);')
        .replaceAll(/\b(Value<T>|Stream<(?=Value))/g, 'fc.$1')
        // In unnamed.d.ts, `fc` names the types of fast-check. A value of that name would clash with it.
        .replace(/^const fc: typeof fastCheck;\n/m, '')
        .replaceAll('fastCheck.', 'fc.')
        // A later release adds its edition (DESIGN D24), which a program meets only if it names that one.
        .replace(/^type Edition = (.*);$/m, "type Edition = $1 | import('waystate').Edition;")
        // A view holds snapshots of today's machines, which may have learnt events (`statementsOfMachine`).
        .replaceAll(/typeof (step\w+\.initial)/g, "typeof import('waystate/machines').$1"),
  );

/** Reads what a release exported from the history. */
export function releaseOf(commit: Commit): Release {
  if (commit === 'd809cb6') return readReport(commit);
  if (commit === '86051ed')
    return readReport(commit, "import type { ActorOptions, ActorRefFrom, AnyActorLogic, AnyActorRef } from 'xstate';");
  return laterReleaseOf(commit);
}

/** Declarations without what makes two of one class, or of one brand, differ. */
export function withoutIdentity(text: string): string {
  return text
    .replace(/^\s*#private;\n/gm, '')
    .replace('declare const brand: unique symbol;', "declare const brand: 'brand';");
}

/** The same to be compared with, where each method is a property: of a method's parameters the compiler asks no more
 *  than that either fits the other, so that one that takes less would do. */
export function comparable(text: string): string {
  const change =
    (context: ts.TransformationContext) =>
    (file: ts.SourceFile): ts.SourceFile => {
      const visit = (before: ts.Node): ts.Node | undefined => {
        const node = ts.visitEachChild(before, visit, context);
        if (ts.isClassElement(node) && isProtected(node)) return undefined;
        if (ts.isMethodSignature(node))
          return factory.createPropertySignature(node.modifiers, node.name, node.questionToken, typeOf(node));
        if (ts.isMethodDeclaration(node))
          return factory.createPropertyDeclaration(
            node.modifiers,
            node.name,
            node.questionToken,
            typeOf(node),
            undefined,
          );
        return node;
      };
      return ts.visitEachChild(file, visit, context);
    };
  const { transformed } = ts.transform(ts.createSourceFile('released.d.ts', text, ts.ScriptTarget.ESNext, true), [
    change,
  ]);
  return transformed.map((file) => ts.createPrinter().printFile(file)).join('');
}

function typeOf({ typeParameters, parameters, type }: ts.MethodSignature | ts.MethodDeclaration): ts.FunctionTypeNode {
  return factory.createFunctionTypeNode(
    typeParameters,
    parameters,
    type ?? factory.createKeywordTypeNode(SyntaxKind.VoidKeyword),
  );
}

function isProtected(member: ts.ClassElement): boolean {
  return (
    (member as { readonly modifiers?: readonly ts.ModifierLike[] }).modifiers?.some(
      ({ kind }) => kind === SyntaxKind.ProtectedKeyword,
    ) === true
  );
}

/** Types that programs make and hand over, and nothing hands back: these may take more than they did. */
const made: readonly string[] = [
  // The releases of these three said that later ones may add events.
  'AccountEvent',
  'AnyDeliveryEvent',
  'AnyInboxEvent',
  'AccountsEvent',
  'AnyAcknowledgedEvent',
  'BoshEvent',
  'ComponentEvent',
  'DirectedPresenceEvent',
  'FarewellEvent',
  'IqEvent',
  'LinkEvent',
  'NotificationEvent',
  'OccupantEvent',
  'PeerEvent',
  'PresenceEvent',
  'RoomEvent',
  'RosterEvent',
  'RouteEvent',
  'SessionEvent',
  'StreamEvent',
  'SubscriptionEvent',
  'Wire',
  'AnyOrder',
  'Call',
  'CheckOptions',
  'DriverOptions',
  'ExploreOptions',
  'HistoryOptions',
  'HubClientOptions',
  'InspectorOptions',
  'Interference',
  'PasswordCheck',
  'PasswordOptions',
  'Redaction',
  'RegistrationLimit',
  'S2sOptions',
  'SaslOptions',
  'ServerCheckOptions',
  'ServerOptions',
  'SessionMaking',
  'SharedInspectorOptions',
  'SqliteStoreOptions',
  'StoreCheckOptions',
  'TestServerOptions',
  'WebSocketOptions',
];
/** Types of what the package alone makes: these may have more than they had. */
const given: readonly string[] = [
  'Accounts',
  'ChatVerdict',
  'EmbeddedServer',
  'EmbeddedStore',
  'Hub',
  'Inspector',
  'PostgresHubStore',
  'RunningServer',
  'ServerAdmin',
  'PluginServer',
  'ServerRooms',
  'SharedInspector',
  'SqliteHubStore',
  'TestClient',
  'TestClock',
  'TestLogins',
  'TestServer',
  'TestStore',
];
const calls = '<{ count(text: string): number; now(): Date }>';
const element = '<machines.XmlElement>';
/** What generic types are looked at with. */
const instances: Readonly<Record<string, string>> = {
  Accounts: '<string>',
  AccountsEffect: '<string>',
  AccountsEvent: '<string>',
  AccountsHost: '<string>',
  AccountsHostWithCounts: '<string>',
  AccountsOptions: '<string>',
  AccountsStore: '<string>',
  AnyArbitrary: '<string>',
  Awaitable: '<string>',
  FastCheck5Parameters: '<[string]>',
  FastCheck5Property: '<[string]>',
  PortableArbitrary: '<string>',
  StanzaClient: element,
  StanzaHost: element,
  StanzaHostOptions: element,
  NonEmpty: '<string>',
  Reach: '<string>',
  EffectOf: '<typeof machines.routeMachine>',
  Step: '<typeof machines.routeMachine>',
  Stepper: '<typeof machines.routeMachine>',
  ActorStep: '<{ route: ActorRefFrom<typeof machines.routeMachine> }>',
  ActorTheorem: '<{ route: ActorRefFrom<typeof machines.routeMachine> }>',
  Connection: '<string, string>',
  ConnectionCalls: '<string, string>',
  Hub: '<string, string>',
  HubCaller: calls,
  HubHandlers: calls,
  HubInput: '<(text: string) => number>',
  HubJson: '<{ at: Date; texts: string[] }>',
  HubReply: '<(text: string) => Promise<number>>',
  PlainState: '<typeof machines.routeMachine>',
  HubChange: '<string>',
  HubClient: '<string, string>',
  HubClientOptions: '<string, string>',
  HubEvent: '<string, string>',
  HubMessage: '<string>',
  HubOptions: '<string, string>',
  HubRequest: '<string, string>',
  HubServerEvent: '<string>',
};

/** What the statements need beside `was`, the release, and the entry points by their short names. */
export const parts = `
import type { ActorRefFrom, StateMachine } from 'xstate';
type Parts<M> = M extends StateMachine<
  infer Context, infer Event, infer _Children, infer _Actor, infer Action, infer _Guard, infer Delay, infer Value, infer _Tag, infer _Input, infer _Output, infer _Emitted, infer _Meta, infer _Schema
> ? { context: Context; event: Event; action: Action; effect: Action extends { type: infer Type } ? Type : never; delay: Delay; value: Value } : never;
`;

/** Expressions that compile when a program that has used the export can go on using it.
 *  @param now the module that has it today */
export function statementsOf({ name, kind }: Released, now: string): readonly string[] {
  const machine = /^step(?!Of$|Resource$|Account$)(\w)(\w+)$/.exec(name);
  if (machine !== null)
    return [`(): machines.Stepper<typeof ${now}.${machine[1]?.toLowerCase()}${machine[2]}Machine> => ${now}.${name}`];
  const watched = theorems[name]?.map((each) => `readonly ${each}: ActorRefFrom<typeof ${now}.${each}Machine>`);
  if (watched !== undefined) return [`(): ${now}.ActorTheorem<{ ${watched.join('; ')} }> => ${now}.${name}`];
  if (name.endsWith('Machine')) return statementsOfMachine(`Parts<typeof was.${name}>`, `Parts<typeof ${now}.${name}>`);
  const instance = instances[name] ?? '';
  const [before, after] = [`was.${name}${instance}`, `${now}.${name}${instance}`];
  // The compiler can't compare the conditional types of two generic functions, so a caller is used.
  if (name === 'HubCaller')
    return [`(x: ${after}): [Promise<number>, Promise<string>] => [x('count', 'a', { timeout: 1 }), x('now')]`];
  if (name === 'createHubCaller')
    return [`(...x: Parameters<typeof was.${name}>): ${now}.HubCaller${calls} => ${now}.${name}${calls}(...x)`];
  if (kind === 'value') return [`(): typeof was.${name} => ${now}.${name}`];
  if (kind === 'class')
    return [
      `(x: ${after}): ${before}Then => x`,
      `(...x: ConstructorParameters<typeof was.${name}Then>) => new ${now}.${name}(...x)`,
    ];
  return [
    ...(made.includes(name) ? [] : [`(x: ${after}): ${before} => x`]),
    ...(given.includes(name) ? [] : [`(x: ${before}): ${after} => x`]),
  ];
}

/** The machines whose actors a theorem watches. A program makes them of today's machines, which may have learnt
 *  events. */
const theorems: Readonly<Partial<Record<string, readonly string[]>>> = {
  routeStaysOpen: ['session', 'route'],
  routeWaitsForRoom: ['farewell', 'route'],
};

/** A machine may learn events, and answer these with effects and in states that it did not have. What it had stays. */
function statementsOfMachine(was: string, now: string): readonly string[] {
  return [
    ...['event', 'effect', 'delay', 'value'].map((part) => `(x: ${was}['${part}']): ${now}['${part}'] => x`),
    `(x: ${now}['context']): ${was}['context'] => x`,
    `(x: Extract<${now}['action'], { type: ${was}['effect'] }>): ${was}['action'] => x`,
  ];
}
