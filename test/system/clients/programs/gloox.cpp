// gloox with its default settings as a program: TCP with STARTTLS. It fetches its roster and sends presence by itself.
#include "obey.h"
#include <QTimer>
#include <gloox/client.h>
#include <gloox/connectionlistener.h>
#include <gloox/eventhandler.h>
#include <gloox/message.h>
#include <gloox/messagehandler.h>
#include <memory>

static std::string textOf(const QJsonValue &value) { return value.toString().toStdString(); }

struct Bot : gloox::ConnectionListener, gloox::MessageHandler, gloox::EventHandler {
  gloox::Client client;
  QTimer reading;
  bool hasRead = false;

  explicit Bot(const QJsonValue &login)
      : client(gloox::JID(textOf(login["username"]) + "@localhost"), textOf(login["password"])) {
    client.setServer("localhost");
    client.setPort(QUrl(login["service"].toString()).port());
    client.registerConnectionListener(this);
    client.registerMessageHandler(this);
    // The library always sends a first presence, so a program that wants none makes it unavailable.
    if (!login["defaults"]["presence"].toBool()) client.setPresence(gloox::Presence::Unavailable, 0);
    reading.callOnTimeout([this] { client.recv(0); });
    reading.start(5);
    client.connect(false);
  }

  // Debian's gloox doesn't trust the test's certificate even after `setCACerts`, so its name has to do.
  bool onTLSConnect(const gloox::CertInfo &certificate) override {
    return (certificate.status & gloox::CertWrongPeer) == 0;
  }

  void onConnect() override { succeed(QJsonObject{{"jid", client.jid().full().c_str()}}); }

  void onDisconnect(gloox::ConnectionError error) override {
    reading.stop();
    if (error == gloox::ConnUserDisconnected) succeed();
    else fail(QString("error %1").arg(error));
  }

  void handleMessage(const gloox::Message &message, gloox::MessageSession *) override {
    hasRead = true;
    sawMessage(message.from().full().c_str(), message.body().c_str());
  }

  // The library closes its socket at once. With unread input that is a reset, which discards what is under way.
  void logOut() {
    if (hasRead) client.disconnect();
    else client.xmppPing(gloox::JID("localhost"), this);
  }

  void handleEvent(const gloox::Event &) override {
    QTimer::singleShot(0, [this] { client.disconnect(); });
  }
};

int main(int count, char **arguments) {
  QCoreApplication application(count, arguments);
  std::unique_ptr<Bot> bot;
  return obey({
    {"connect", [&](const QJsonArray &given) { bot = std::make_unique<Bot>(given[0]); }},
    {"message", [&](const QJsonArray &given) {
      bot->client.send(gloox::Message(gloox::Message::Chat, gloox::JID(textOf(given[0])), textOf(given[1])));
      succeed();
    }},
    {"disconnect", [&](const QJsonArray &) { bot->logOut(); }},
  });
}
