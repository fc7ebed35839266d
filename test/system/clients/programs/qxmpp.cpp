// QXmpp with its default settings as a program: TCP with STARTTLS. It fetches its roster and sends presence by itself.
#include "obey.h"
#include <QSslCertificate>
#include <QTimer>
#include <QXmppClient.h>
#include <QXmppMessage.h>
#include <QXmppPingIq.h>
#include <memory>

static std::unique_ptr<QXmppClient> client;
static bool hasRead;

static void logIn(const QJsonValue &login) {
  QXmppConfiguration configuration;
  configuration.setJid(login["username"].toString() + "@localhost");
  configuration.setPassword(login["password"].toString());
  configuration.setHost("127.0.0.1");
  configuration.setPort(QUrl(login["service"].toString()).port());
  configuration.setCaCertificates(QSslCertificate::fromPath(qEnvironmentVariable("SSL_CERT_FILE")));
  client = std::make_unique<QXmppClient>();
  hasRead = false;
  QObject::connect(client.get(), &QXmppClient::connected, [] {
    succeed(QJsonObject{{"jid", client->configuration().jid()}});
  });
  QObject::connect(client.get(), &QXmppClient::error, [](auto error) { fail(QString("error %1").arg(error)); });
  QObject::connect(client.get(), &QXmppClient::messageReceived, [](const QXmppMessage &message) {
    hasRead = true;
    sawMessage(message.from(), message.body());
  });
  // The library always sends a first presence, so a program that wants none makes it unavailable.
  const auto type = login["defaults"]["presence"].toBool() ? QXmppPresence::Available : QXmppPresence::Unavailable;
  client->connectToServer(configuration, QXmppPresence(type));
}

// The library closes its socket at once. With unread input that is a reset, which discards what is under way.
static void logOut() {
  QObject::connect(client.get(), &QXmppClient::disconnected, [] { succeed(); });
  if (hasRead) return client->disconnectFromServer();
  QXmppPingIq ping;
  ping.setTo("localhost");
  QObject::connect(client.get(), &QXmppClient::iqReceived, [id = ping.id()](const QXmppIq &answer) {
    if (answer.id() == id) QTimer::singleShot(0, [] { client->disconnectFromServer(); });
  });
  client->sendPacket(ping);
}

int main(int count, char **arguments) {
  QCoreApplication application(count, arguments);
  return obey({
    {"connect", [](const QJsonArray &given) { logIn(given[0]); }},
    {"message", [](const QJsonArray &given) {
      client->sendPacket(QXmppMessage({}, given[0].toString(), given[1].toString()));
      succeed();
    }},
    {"disconnect", [](const QJsonArray &) { logOut(); }},
  });
}
