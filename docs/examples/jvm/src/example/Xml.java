package example;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import org.apache.mina.core.buffer.IoBuffer;
import org.apache.vysper.mina.codec.StanzaBuilderFactory;
import org.apache.vysper.xml.decoder.XMPPContentHandler;
import org.apache.vysper.xml.fragment.XMLElement;
import org.apache.vysper.xml.sax.NonBlockingXMLReader;
import org.apache.vysper.xml.sax.impl.DefaultNonBlockingXMLReader;
import org.apache.vysper.xmpp.stanza.Stanza;
import org.apache.vysper.xmpp.stanza.StanzaBuilder;
import org.xml.sax.SAXException;

/** Reads XML with Vysper's parser. */
final class Xml {
  /** Stands for the closing tag of a stream, which Vysper's own decoder ignores. */
  static final Stanza END = new StanzaBuilder("end").build();

  static NonBlockingXMLReader streamReader() throws SAXException {
    var reader = new DefaultNonBlockingXMLReader();
    reader.setFeature(DefaultNonBlockingXMLReader.FEATURE_NAMESPACE_PREFIXES, true);
    reader.setFeature(DefaultNonBlockingXMLReader.FEATURE_RESTART_ALLOWED, true);
    reader.setProperty(DefaultNonBlockingXMLReader.PROPERTY_RESTART_QNAME, "stream:stream");
    reader.setContentHandler(new XMPPContentHandler(new StanzaBuilderFactory()) {
      @Override
      public void endDocument() {
        getListener().stanza(END);
      }
    });
    return reader;
  }

  static Stanza parse(String xml) {
    var elements = new ArrayList<XMLElement>();
    try {
      var reader = streamReader();
      ((XMPPContentHandler) reader.getContentHandler()).setListener(elements::add);
      reader.parse(bytes("<stream xmlns='jabber:client'>" + xml), StandardCharsets.UTF_8.newDecoder());
    } catch (IOException | SAXException error) {
      throw new IllegalArgumentException("This is not a stanza", error);
    }
    return (Stanza) elements.get(1);
  }

  static IoBuffer bytes(String xml) {
    return IoBuffer.wrap(xml.getBytes(StandardCharsets.UTF_8));
  }
}
