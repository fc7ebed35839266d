import { createConnection } from 'waystate/machines';

const juliet = createConnection<string, 'online' | 'away'>({
  say: (message) => console.log('write to her socket:', message),
  tellOthers: (status) => console.log('juliet is', status ?? 'gone'),
  keep: (messages) => console.log('store these, they have not arrived:', messages),
  closed: () => console.log('forget the connection'),
}, { resumptionTimeout: 30_000, acknowledged: true, queueLimit: 1_000 });

juliet.show('online');
juliet.deliver('one');
juliet.deliver('two');
juliet.lost();      // Her socket is dead. Others are not told yet.
juliet.received(1); // She is back on another socket, and has counted one message.
juliet.resume();    // Writes 'two' again.
juliet.end();
