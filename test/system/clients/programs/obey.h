// The C++ side of the line protocol between a test and a client program (../client.ts). Qt reads the JSON.
#pragma once
#include <QCoreApplication>
#include <QJsonArray>
#include <QJsonDocument>
#include <QJsonObject>
#include <QSocketNotifier>
#include <QUrl>
#include <functional>
#include <iostream>
#include <map>

using Commands = std::map<QString, std::function<void(const QJsonArray &given)>>;

// The number of the command that awaits its answer; 0 if none does. A test gives one command at a time.
inline int pending = 0;

inline void say(const QJsonObject &line) {
  std::cout << QJsonDocument(line).toJson(QJsonDocument::Compact).toStdString() << std::endl;
}

inline void succeed(const QJsonValue &result = {}) {
  say({{"command", std::exchange(pending, 0)}, {"result", result}});
}

inline void fail(const QString &problem) {
  say({{"command", std::exchange(pending, 0)}, {"problem", problem}});
}

inline void sawMessage(const QString &from, const QString &body) {
  say({{"saw", QJsonObject{{"kind", "message"}, {"from", from}, {"body", body}}}});
}

// Carries out commands until standard input ends. Each calls `succeed` or `fail`, at once or later.
inline int obey(const Commands &commands) {
  // The notifier would not see a line that waits in a buffer.
  setvbuf(stdin, nullptr, _IONBF, 0);
  QSocketNotifier input(0, QSocketNotifier::Read);
  QObject::connect(&input, &QSocketNotifier::activated, [&] {
    std::string line;
    if (!std::getline(std::cin, line)) return QCoreApplication::quit();
    const auto order = QJsonDocument::fromJson(line.c_str());
    pending = order["command"].toInt();
    commands.at(order["name"].toString())(order["given"].toArray());
  });
  return QCoreApplication::exec();
}
