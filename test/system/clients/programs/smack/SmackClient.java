import com.google.gson.Gson;
import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import org.igniterealtime.jbosh.BOSHClient;
import org.jivesoftware.smack.AbstractXMPPConnection;
import org.jivesoftware.smack.ConnectionConfiguration;
import org.jivesoftware.smack.SmackConfiguration;
import org.jivesoftware.smack.UnparseableStanza;
import org.jivesoftware.smack.bosh.BOSHConfiguration;
import org.jivesoftware.smack.bosh.XMPPBOSHConnection;
import org.jivesoftware.smack.filter.MessageWithBodiesFilter;
import org.jivesoftware.smack.packet.Message;
import org.jivesoftware.smack.packet.Stanza;
import org.jivesoftware.smack.tcp.XMPPTCPConnection;
import org.jivesoftware.smack.tcp.XMPPTCPConnectionConfiguration;
import org.jivesoftware.smackx.muc.MultiUserChat;
import org.jivesoftware.smackx.muc.MultiUserChatManager;
import org.jivesoftware.smackx.offline.OfflineMessageManager;
import org.jxmpp.jid.impl.JidCreate;
import org.jxmpp.jid.parts.Resourcepart;

/** Smack with its default settings as a program: TCP with STARTTLS, and BOSH. The other end is ../../client.ts. */
public class SmackClient {
  record Order(int command, String name, JsonArray given) {}

  record Defaults(boolean presence) {}

  record Login(URI service, String domain, String username, String password, Defaults defaults) {}

  /** Smack counts a stanza only after it has handed it to the listeners' thread. If a busy machine suspends the reader
   *  in between, a logout acknowledges one too few. This waits for the count, and changes nothing on the wire. */
  static class CountingConnection extends XMPPTCPConnection {
    volatile long due;

    CountingConnection(XMPPTCPConnectionConfiguration configuration) {
      super(configuration);
    }

    @Override
    protected void processStanza(Stanza stanza) throws InterruptedException {
      if (stanza instanceof Message && isSmEnabled()) due = counted() + 1;
      super.processStanza(stanza);
    }

    long counted() {
      try {
        var count = XMPPTCPConnection.class.getDeclaredField("clientHandledStanzasCount");
        count.setAccessible(true);
        return count.getLong(this);
      } catch (ReflectiveOperationException error) {
        throw new IllegalStateException(error);
      }
    }
  }

  static final Gson json = new Gson();
  static AbstractXMPPConnection connection;

  public static void main(String[] arguments) throws Exception {
    trust(Path.of(System.getenv("SSL_CERT_FILE")));
    // On a busy machine a cold JVM needs more than the default 5 s for its first TLS handshake.
    SmackConfiguration.setDefaultReplyTimeout(30_000);
    var input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String line; (line = input.readLine()) != null; ) {
      var order = json.fromJson(line, Order.class);
      try {
        say(Map.of("command", order.command, "result", json.toJsonTree(carryOut(order.name, order.given))));
      } catch (Exception error) {
        say(Map.of("command", order.command, "problem", error.toString()));
      }
    }
    System.exit(0);
  }

  static Object carryOut(String name, JsonArray given) throws Exception {
    switch (name) {
      case "connect" -> {
        return connect(json.fromJson(given.get(0), Login.class));
      }
      case "disconnect" -> disconnect();
      case "message" -> connection.sendStanza(connection.getStanzaFactory().buildMessageStanza()
          .to(given.get(0).getAsString()).ofType(Message.Type.chat).setBody(given.get(1).getAsString()).build());
      case "presence" -> connection.sendStanza(connection.getStanzaFactory().buildPresenceStanza().build());
      case "enter" -> room(given).join(Resourcepart.from(given.get(1).getAsString()));
      case "say" -> room(given).sendMessage(given.get(1).getAsString());
      default -> {
        return retrieve(name, given.asList().stream().map(JsonElement::getAsString).toList());
      }
    }
    return null;
  }

  static MultiUserChat room(JsonArray given) throws Exception {
    var address = JidCreate.entityBareFrom(given.get(0).getAsString());
    return MultiUserChatManager.getInstanceFor(connection).getMultiUserChat(address);
  }

  /** The commands of XEP-0013. */
  static Object retrieve(String name, List<String> nodes) throws Exception {
    var stored = OfflineMessageManager.getInstanceFor(connection);
    return switch (name) {
      case "canRetrieve" -> stored.supportsFlexibleRetrieval();
      case "countStored" -> stored.getMessageCount();
      case "listStored" ->
          stored.getHeaders().stream().map(each -> Map.of("node", each.getStamp(), "from", each.getJid())).toList();
      case "readStored" ->
          (nodes.isEmpty() ? stored.getMessages() : stored.getMessages(nodes)).stream().map(Message::getBody).toList();
      case "removeStored" -> {
        if (nodes.isEmpty()) stored.deleteMessages();
        else stored.deleteMessages(nodes);
        yield null;
      }
      default -> throw new UnsupportedOperationException(name);
    };
  }

  static Object connect(Login login) throws Exception {
    if (login.service.getScheme().equals("https")) {
      var builder = BOSHConfiguration.builder().useHttps().setHost("localhost").setFile(login.service.getPath());
      // Smack takes no BOSH connection for secure, not even over HTTPS.
      builder.setSecurityMode(ConnectionConfiguration.SecurityMode.disabled);
      connection = new XMPPBOSHConnection(configure(builder, login));
    } else {
      var builder = XMPPTCPConnectionConfiguration.builder().setHostAddress(InetAddress.getLoopbackAddress());
      connection = new CountingConnection(configure(builder, login));
    }
    connection.addSyncStanzaListener(stanza -> tell((Message) stanza), MessageWithBodiesFilter.INSTANCE);
    if (login.defaults == null) connection.setParsingExceptionCallback(SmackClient::skipIfInExtension);
    connection.connect().login();
    return Map.of("jid", connection.getUser().toString(), "mechanism", connection.getUsedSaslMechansism());
  }

  /** By default Smack disconnects when it can't parse an extension, whose rules no server can know. */
  static void skipIfInExtension(UnparseableStanza stanza) throws IOException {
    var error = stanza.getParsingException();
    if (Stream.of(error.getStackTrace()).noneMatch(frame -> frame.getMethodName().equals("parseExtensionElement")))
      throw new IOException(error);
  }

  static <C extends ConnectionConfiguration> C configure(ConnectionConfiguration.Builder<?, C> builder, Login login)
      throws Exception {
    return builder.setXmppDomain(login.domain == null ? "localhost" : login.domain).setPort(login.service.getPort())
        .setUsernameAndPassword(login.username, login.password)
        .setSendPresence(login.defaults != null && login.defaults.presence).build();
  }

  /** Over BOSH, Smack returns before it has sent `terminate`, and only its private client hears of the answer. */
  static void disconnect() throws Exception {
    while (connection instanceof CountingConnection tcp && tcp.counted() < tcp.due) Thread.sleep(1);
    var ended = new CountDownLatch(1);
    if (connection instanceof XMPPBOSHConnection) {
      var client = XMPPBOSHConnection.class.getDeclaredField("client");
      client.setAccessible(true);
      ((BOSHClient) client.get(connection)).addBOSHClientConnListener(event -> ended.countDown());
    } else ended.countDown();
    connection.disconnect();
    ended.await();
  }

  static void tell(Message message) {
    say(Map.of("saw", Map.of("kind", "message", "from", message.getFrom().toString(), "body", message.getBody())));
  }

  static void say(Object line) {
    System.out.println(json.toJson(line));
  }

  /** Makes a certificate the only one that this JVM trusts. The store lies beside it, and is removed with it. */
  static void trust(Path certificate) throws Exception {
    var store = KeyStore.getInstance("JKS");
    store.load(null);
    var file = Files.createTempFile(certificate.getParent(), "trusted", ".jks");
    try (var input = Files.newInputStream(certificate); var output = Files.newOutputStream(file)) {
      store.setCertificateEntry("server", CertificateFactory.getInstance("X.509").generateCertificate(input));
      store.store(output, new char[0]);
    }
    System.setProperty("javax.net.ssl.trustStore", file.toString());
  }
}
