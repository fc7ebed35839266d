/** `waystate/server`: the whole server in one call, and its parts: sockets, TLS, SASL, timers, and stores. For Node.
 *  @module waystate/server */
import { needNode } from './support/node-version.ts';

export { createServer } from './embedded/create-server.ts';
export type { EmbeddedServerOptions } from './embedded/options.ts';
export type { EmbeddedServer, PluginServer } from './embedded/server.ts';
export type { ServerAccounts } from './embedded/accounts.ts';
export type { ServerAdmin } from './embedded/admin-type.ts';
export type { HistoryMessage, HistoryOptions, HistoryPage, ServerArchive } from './embedded/archive.ts';
export { BackendError } from './server/calls/backend-error.ts';
export type { Contact, ServerContacts } from './server/changes/contacts.ts';
export type { ServerEvents } from './embedded/events.ts';
export type { Message, MessageFilter } from './server/plugins/extensions.ts';
export type { MessageContent, OutgoingMessage, SentMessage } from './embedded/messages.ts';
export type { RoomSettings } from './server/changes/room-settings.ts';
export type { RoomDescription, RoomSummary, ServerRooms } from './embedded/rooms.ts';

// The configuration.
export { loadConfig, parseConfig } from './config/config.ts';
export type { ConfigArguments } from './config/config.ts';
export { ConfigError, configErrorCodes } from './config/config-error.ts';
export type { ConfigErrorCode } from './config/config-error.ts';
export type { JsonObject } from './config/config-source.ts';
export type {
  CallsSettings, ComponentSettings, Config, ConsoleSettings, FilesSettings, InvitationSettings, JwtSettings,
  LdapSettings, LogLevel, NodesSettings, OtherDomains, Port, PubsubSettings, S2sConfig, ServerSettings, WebhookSettings,
} from './config/settings.ts';
export type { Reloaded } from './server/reload.ts';

// The parts, for a server that a program puts together itself.
export { memoryStore } from './stores/memory/memory.ts';
export { sqliteStore } from './stores/sqlite/sqlite.ts';
export type { EmbeddedStore } from './stores/sqlite/sqlite.ts';
export type { SqliteStoreOptions } from './stores/sqlite/sqlite-database.ts';
export { postgresStore } from './stores/postgres.ts';
export type { PostgresStore } from './stores/postgres.ts';
export type { PostgresStoreOptions } from './stores/postgres/options.ts';

export { startServer } from './runtime/server.ts';
export type { RunningServer, ServerOptions } from './runtime/server.ts';
export type { DriverOptions, TraceListener } from './runtime/driver/driver.ts';
export type { OperationReply, OperationRequest } from './core/application/operation.ts';
export type { AddressMapping } from './runtime/driver/address-mapping.ts';
export type { LoginProtection } from './runtime/logins/guard.ts';
export type { CountAttempt, ThrottleOptions } from './runtime/logins/throttle.ts';
export type { Carrier, ConnectionStatus } from './runtime/driver/transport.ts';
export type { Connect } from './runtime/driver/performer.ts';
export type { ListenerAddress, ListenerKind, ProxyProtocolOptions } from './runtime/listeners/listener.ts';
export type { BoshOptions } from './runtime/bosh/http.ts';
export type { WorkerAddress } from './runtime/bosh/relay.ts';
export type { WebSocketOptions } from './runtime/listeners/http-door.ts';
export type { S2sOptions } from './runtime/outgoing.ts';
export type { Endpoint } from './runtime/dns/endpoint.ts';
export { diskFiles } from './runtime/files/disk.ts';
export type { DiskFilesOptions } from './runtime/files/disk.ts';
export type { FilesOptions } from './runtime/files/handler.ts';
export { memoryFiles } from './runtime/files/memory.ts';
export type { FileStorage, KeptFile, NewFile } from './runtime/files/storage.ts';
export { systemResolver } from './runtime/dns/resolver.ts';
export type { Resolver, SrvRecord } from './runtime/dns/resolver.ts';
export { defaultLimits } from './runtime/limits.ts';
export type { Limits } from './runtime/limits.ts';
export { loadCertificate, selfSignedCertificate } from './runtime/tls/certificate.ts';
export type { KeyAndCertificate, LoadedCertificate } from './runtime/tls/certificate.ts';
export { saslAuthenticator } from './runtime/sasl/authenticator.ts';
export type { SaslOptions } from './runtime/sasl/authenticator.ts';
export { passwordAuthenticator } from './runtime/sasl/password-authenticator.ts';
export type { PasswordCheck, PasswordOptions, WhoAsks } from './runtime/sasl/password-authenticator.ts';
export { deriveCredentials } from './runtime/sasl/credentials.ts';
export type { Authenticator, InTurn, SaslChannel, SaslExchange, SaslOutcome } from './runtime/authenticator.ts';
export type { UpgradeTask } from './runtime/authenticator.ts';
export { Metrics } from './runtime/driver/metrics.ts';
export type { Judged, Metric, Sample } from './runtime/driver/metrics.ts';
export type { Log, LogLine } from './runtime/log.ts';

export { startTestServer } from './testing/server.ts';
export type { TestClient, TestServer, TestServerOptions } from './testing/server.ts';
export type { TestClock } from './testing/clock.ts';
export type { TestLogins } from './testing/login.ts';
export type { TestStore } from './testing/store.ts';
export type { Interference } from './testing/wire.ts';
export type { NamedTimers } from './runtime/driver/timers.ts';

needNode('waystate/server');

// Theorems that are held against a core while it runs.
export { Monitors } from './monitors/monitors.ts';
export type { Light, Violation } from './monitors/monitors.ts';
export type { Fault, Monitor, Watch } from './monitors/monitor.ts';
export { watchedTheorems } from './monitors/theorems.ts';
