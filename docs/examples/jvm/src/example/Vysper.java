package example;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import org.apache.mina.core.service.IoHandlerAdapter;
import org.apache.mina.core.session.IoSession;
import org.apache.mina.filter.codec.ProtocolCodecFilter;
import org.apache.mina.transport.socket.nio.NioSocketAcceptor;
import org.apache.vysper.mina.MinaBackedSessionContext;
import org.apache.vysper.mina.codec.XMPPProtocolCodecFactory;
import org.apache.vysper.storage.inmemory.MemoryStorageProviderRegistry;
import org.apache.vysper.xml.decoder.XMPPDecoder;
import org.apache.vysper.xmpp.addressing.Entity;
import org.apache.vysper.xmpp.addressing.EntityImpl;
import org.apache.vysper.xmpp.authorization.AccountManagement;
import org.apache.vysper.xmpp.authorization.Plain;
import org.apache.vysper.xmpp.delivery.failure.DeliveryException;
import org.apache.vysper.xmpp.delivery.failure.DeliveryFailureStrategy;
import org.apache.vysper.xmpp.delivery.inbound.DeliveringInternalInboundStanzaRelay;
import org.apache.vysper.xmpp.modules.core.base.BaseStreamStanzaDictionary;
import org.apache.vysper.xmpp.modules.core.bind.BindResourceDictionary;
import org.apache.vysper.xmpp.modules.core.sasl.SASLStanzaDictionary;
import org.apache.vysper.xmpp.modules.core.session.SessionStanzaDictionary;
import org.apache.vysper.xmpp.modules.extension.xep0045_muc.MUCModule;
import org.apache.vysper.xmpp.modules.extension.xep0160_offline_storage.MemoryOfflineStorageProvider;
import org.apache.vysper.xmpp.modules.roster.RosterModule;
import org.apache.vysper.xmpp.modules.servicediscovery.ServiceDiscoveryModule;
import org.apache.vysper.xmpp.protocol.HandlerDictionary;
import org.apache.vysper.xmpp.protocol.ProtocolWorker;
import org.apache.vysper.xmpp.protocol.SessionStateHolder;
import org.apache.vysper.xmpp.server.DefaultServerRuntimeContext;
import org.apache.vysper.xmpp.server.ServerFeatures;
import org.apache.vysper.xmpp.server.SessionContext.SessionTerminationCause;
import org.apache.vysper.xmpp.server.SessionContext;
import org.apache.vysper.xmpp.server.SessionState;
import org.apache.vysper.xmpp.stanza.IQStanza;
import org.apache.vysper.xmpp.stanza.Stanza;
import org.apache.vysper.xmpp.stanza.StanzaBuilder;
import org.apache.vysper.xmpp.stanza.XMPPCoreStanza;
import org.apache.vysper.xmpp.state.resourcebinding.ResourceRegistry;
import org.xml.sax.SAXException;

/**
 * Apache Vysper with its rosters, offline store and rooms, on loopback and without TLS. Both sides of the comparison
 * share this class, so that they differ only in the machines. It gives Vysper what any check needs: stanzas keep their
 * order, an iq reaches a connected stranger, and a closing tag is answered.
 */
class Vysper extends IoHandlerAdapter {
  static final Entity DOMAIN = EntityImpl.parseUnchecked("localhost");

  /** The stream of one client. */
  final class Stream extends MinaBackedSessionContext {
    private final IoSession socket;
    private boolean hasEnded;
    /** Null until a resource is bound. */
    Entity jid;

    Stream(IoSession socket) {
      super(server, new SessionStateHolder(), socket);
      this.socket = socket;
      sessionStateHolder.setState(SessionState.ENCRYPTED); // Otherwise Vysper insists on STARTTLS.
    }

    void process(Stanza stanza) {
      worker.processStanza(server, this, stanza, sessionStateHolder);
    }

    @Override
    public void write(Stanza stanza) {
      if (!socket.isClosing()) super.write(stanza);
    }

    @Override
    public void close() {
      if (socket.isClosing()) return;
      socket.write(Xml.bytes("</stream:stream>"));
      socket.close(false);
    }
  }

  final Loop loop = new Loop();
  final ResourceRegistry resources = new ResourceRegistry();
  final MemoryOfflineStorageProvider offline = new MemoryOfflineStorageProvider();
  final DefaultServerRuntimeContext server;
  final AccountManagement accounts;
  private final ProtocolWorker worker = new ProtocolWorker();
  private final DeliveringInternalInboundStanzaRelay relay;

  Vysper() {
    var storage = new MemoryStorageProviderRegistry();
    storage.add(offline);
    accounts = (AccountManagement) storage.retrieve(AccountManagement.class);
    var features = new ServerFeatures();
    features.setAuthenticationMethods(List.of(new Plain()));
    List<HandlerDictionary> handlers = List.of(new BaseStreamStanzaDictionary(), new SASLStanzaDictionary(),
        new BindResourceDictionary(), new SessionStanzaDictionary());
    server = new DefaultServerRuntimeContext(DOMAIN, this::relay, features, handlers, resources);
    server.setStorageProviderRegistry(storage);
    server.addModules(List.of(new ServiceDiscoveryModule(), new RosterModule(), new MUCModule("rooms")));
    relay = new DeliveringInternalInboundStanzaRelay(DOMAIN, resources, accounts, offline) {
      {
        executor = loop.asPool();
      }
    };
    relay.setServerRuntimeContext(server);
  }

  /** Listens until the process ends, and returns the port. */
  int listen() throws IOException {
    var acceptor = new NioSocketAcceptor(1);
    acceptor.getSessionConfig().setTcpNoDelay(true);
    acceptor.getFilterChain().addLast("xmpp", new ProtocolCodecFilter(new XMPPProtocolCodecFactory()));
    acceptor.setHandler(this);
    acceptor.bind(new InetSocketAddress("127.0.0.1", 0));
    return acceptor.getLocalAddress().getPort();
  }

  // The four places where the machines come in.

  /** A client has bound a resource. */
  void bound(Stream stream) {}

  /** A client has sent a stanza, which now has its full JID as {@code from}. */
  void receive(Stream stream, XMPPCoreStanza stanza) {
    Entity to = stanza.getTo();
    boolean isForClient = stanza instanceof IQStanza && to != null && to.isResourceSet();
    List<SessionContext> addressees = isForClient ? resources.getSessions(to) : List.of();
    if (addressees.isEmpty()) stream.process(stanza);
    else addressees.get(0).getResponseWriter().write(stanza);
  }

  /** A part of the server routes a stanza. */
  void relay(Entity to, Stanza stanza, DeliveryFailureStrategy onFailure) {
    try {
      relay.relay(to, stanza, onFailure);
    } catch (DeliveryException error) {
      throw new IllegalStateException(error);
    }
  }

  /** A client has sent its closing tag, or its socket has closed. The second follows the first. */
  void ended(Stream stream, boolean isOrderly) {
    stream.endSession(isOrderly ? SessionTerminationCause.CLIENT_BYEBYE : SessionTerminationCause.CONNECTION_ABORT);
  }

  @Override
  public void sessionCreated(IoSession socket) throws SAXException {
    socket.setAttribute(Stream.class, new Stream(socket));
    socket.setAttribute(XMPPDecoder.SESSION_ATTRIBUTE_NAME, Xml.streamReader());
  }

  @Override
  public void messageReceived(IoSession socket, Object element) {
    var stream = (Stream) socket.getAttribute(Stream.class);
    loop.schedule(0, () -> take(stream, (Stanza) element));
  }

  @Override
  public void sessionClosed(IoSession socket) {
    var stream = (Stream) socket.getAttribute(Stream.class);
    loop.schedule(0, () -> end(stream, false));
  }

  @Override
  public void exceptionCaught(IoSession socket, Throwable error) {
    socket.close(true);
  }

  private void take(Stream stream, Stanza element) {
    if (stream.hasEnded || stream.getState() == SessionState.CLOSED) return;
    if (element == Xml.END) {
      end(stream, true);
    } else if (stream.jid != null && XMPPCoreStanza.getWrapper(element) != null) {
      receive(stream, XMPPCoreStanza.getWrapper(StanzaBuilder.createForwardStanza(element, stream.jid, null)));
    } else {
      stream.process(element);
      String resource = resources.getUniqueResourceForSession(stream);
      if (stream.jid != null || resource == null) return;
      stream.jid = new EntityImpl(stream.getInitiatingEntity(), resource);
      bound(stream);
    }
  }

  private void end(Stream stream, boolean isOrderly) {
    stream.hasEnded = true;
    if (stream.jid == null) stream.close();
    else ended(stream, isOrderly);
  }
}
