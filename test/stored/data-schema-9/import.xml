<server-data xmlns="urn:xmpp:pie:0">
  <host jid="localhost">
    <user name="laurence" password="wisely and slow">
      <archive xmlns="urn:xmpp:pie:0#mam">
        <result xmlns="urn:xmpp:mam:2" id="of-the-former-server">
          <forwarded xmlns="urn:xmpp:forward:0">
            <delay xmlns="urn:xmpp:delay" stamp="2020-07-14T06:00:00Z"/>
            <message xmlns="jabber:client" from="john@mantua.example/cell" to="laurence@localhost" type="chat">
              <body>I could not send it.</body>
            </message>
          </forwarded>
        </result>
      </archive>
    </user>
  </host>
</server-data>
