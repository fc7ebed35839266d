/** Where the published type `Config` differs from the schema. A new key needs no entry here: it becomes a
 *  member with the schema's type, optional unless it has a default. Only one whose value `combine`
 *  (src/config/config.ts) converts does. @module */

/** The groups whose types are exported under a name. */
export const interfaces: Readonly<Record<string, { readonly name: string; readonly about: string }>> = {
  s2s: { name: 'S2sConfig', about: 'How the server deals with others.' },
  'components[]': { name: 'ComponentSettings', about: 'A component that may connect; it has one of the two secrets.' },
  nodes: { name: 'NodesSettings', about: 'How a node finds the others of its cluster; it has one of the two secrets.' },
  ldap: { name: 'LdapSettings', about: 'The directory that checks passwords.' },
  jwt: {
    name: 'JwtSettings',
    about:
      'Which JSON Web Tokens take the place of a password. It has exactly one of `secret`, `secretFile`, `keyFile` '
      + 'and `jwksUrl`.',
  },
  invitations: { name: 'InvitationSettings', about: 'Who may invite, and for how long an invitation is valid.' },
  pubsub: {
    name: 'PubsubSettings',
    about: 'Whether users may publish, how much, and at which domain beside their accounts.',
  },
  files: {
    name: 'FilesSettings',
    about:
      'Whether users may send files, how much, how long these are kept, and at which domain clients ask for a place.',
  },
  calls: { name: 'CallsSettings', about: 'Which server helps clients to call each other.' },
  webhooks: { name: 'WebhookSettings', about: 'Where events are sent, and how. It has one of the two secrets.' },
  console: { name: 'ConsoleSettings', about: 'Where the console listens.' },
};

/** The keys that `Config` inherits from `OtherDomains`. */
export const otherDomains = ['rooms', 's2s', 'components', 'pubsub', 'files'];

/** The keys of `accounts` that the core's type `AccountLimits` has. */
export const accountLimits = [
  ...['rosterLimit', 'resourceLimit', 'directedLimit', 'documentLimit'],
  ...['requestLimit', 'backlogLimit', 'drainingLimit'],
];

/** The keys that only decide the values of others. */
export const consumed = ['$schema', 'inspector.enabled', 'console.enabled'];

/** The keys whose values are converted, or have a type of the core or the runtime. */
export const ownTypes: Readonly<Record<string, string>> = {
  domains: 'readonly Config[]',
  host: 'readonly string[]',
  httpHost: 'readonly string[]',
  componentHost: 'readonly string[]',
  'rooms.limits': 'RoomLimits',
  'rooms.creators': "NonNullable<RoomsConfig['creators']>",
  's2s.targets': 'ReadonlyMap<string, Endpoint>',
  components: 'readonly ComponentSettings[]',
  'nodes.nats': 'readonly string[]',
  proxyProtocol: 'ProxyProtocolOptions',
  'auth.mechanisms': 'readonly string[]',
  'jwt.algorithms': 'readonly string[]',
  groups: 'string | Groups',
  privacy: 'PrivacyLimits',
  limits: 'Limits',
  without: 'readonly string[]',
  'files.domain': 'string | false',
  'webhooks.events': 'readonly ChatEventType[]',
  contacts: 'ContactAddresses',
  'console.port': 'number',
  logLevel: 'LogLevel',
};

/** What the doc comment of a completed key says beyond the schema. */
export const notes: Readonly<Record<string, string>> = {
  domain: 'It is prepared (RFC 7622 §3.2).',
  domains: 'Here each is a whole configuration. It is absent where there is one domain.',
  host: 'Here they are IPv4 or IPv6 addresses, never names.',
  'ports.s2s': 'It is false where there are no other servers.',
  'ports.s2sTls': 'It is false where there are no other servers.',
  nodes: 'It is absent unless a source sets it.',
  proxyProtocol: 'It is absent unless a source sets it.',
  ldap: 'It is absent unless a source sets it.',
  jwt: 'It is absent unless a source sets it.',
  webhooks: 'It is absent unless a source sets it.',
  registration: 'It is also true when `openRegistration` is.',
  admins: 'They are prepared, and of the domain.',
  'inspector.port': 'It is false when the inspector is off.',
  console: 'It is absent where the console is off.',
};

/** The groups that may be absent, though their keys have defaults. */
export const optionalGroups = ['nodes', 'ldap', 'jwt', 'webhooks', 'console', 'health'];

/** The keys that always have a value, though the schema has no default for them. */
export const filled = [
  ...['host', 'componentHost', 'rooms.domain', 's2s.enabled', 'inspector.port', 'console.port'],
  ...['jwt.issuer', 'jwt.audience', 'jwt.algorithms', 'webhooks.url'],
];
