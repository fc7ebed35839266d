/** What a SASL exchange can bind to, so that it can't be relayed over another TLS connection.
 *  Spec: RFC 9266 (`tls-exporter`), RFC 5929 §4 (`tls-server-end-point`).
 *  `tls-unique` is never offered: it isn't defined for TLS 1.3 nor safe in a resumed session (RFC 7677 §4). @module */
import { X509Certificate, hash } from 'node:crypto';
import type { TLSSocket } from 'node:tls';
import { pssHashOf } from './signature-algorithm.ts';

/** The channel bindings of an established TLS connection, by type; the same at both of its ends.
 *  @param socket The connection, after its handshake.
 *  @param certificateDer The server's certificate, as the server sent it.
 *  @returns The binding data; what can't be had is left out.
 *  @spec RFC 9266 §2
 *  @example
 *  const bindings = channelBindings(socket, new X509Certificate(pem).raw);
 *  bindings.get('tls-exporter'); // 32 bytes on TLS 1.3 */
export function channelBindings(socket: TLSSocket, certificateDer: Buffer | undefined): Map<string, Uint8Array> {
  const bindings = new Map<string, Uint8Array>();
  // Before TLS 1.3 it is defined only with the extended master secret, and Node doesn't tell (RFC 9266 §2).
  if (socket.getProtocol() === 'TLSv1.3') {
    bindings.set('tls-exporter', socket.exportKeyingMaterial(32, 'EXPORTER-Channel-Binding', Buffer.alloc(0)));
  }
  const endPoint = certificateDer && serverEndPoint(certificateDer);
  if (endPoint !== undefined) bindings.set('tls-server-end-point', endPoint);
  return bindings;
}

/** What is accepted of a client without being offered, by type. Some libraries know no channel binding but
 *  `tls-unique`, the client's Finished: gloox under TLS 1.2, and slixmpp 1.8 also under TLS 1.3. After a full handshake
 *  Finished covers the certificate and both key shares, so it differs on the two connections of somebody in between.
 *  A resumed handshake covers neither, and gets no such binding (RFC 7677 §4).
 *  @param socket The server's end of the connection, on which renegotiation is disabled.
 *  @spec RFC 9266 §1 */
export function toleratedBindings(socket: TLSSocket): Map<string, Uint8Array> {
  const finished = socket.isSessionReused() ? undefined : socket.getPeerFinished();
  return new Map(finished && [['tls-unique', finished]]);
}

/** The hash function for a certificate, by the algorithm of its signature; MD5 and SHA-1 give way to
 *  SHA-256. An algorithm that isn't listed doesn't name a single hash function, as Ed25519; RSASSA-PSS has it
 *  among its parameters.
 *  @spec RFC 5929 §4.1 */
const hashBySignature: ReadonlyMap<string | undefined, string> = new Map([
  ['md5WithRSAEncryption', 'sha256'],
  ['sha1WithRSAEncryption', 'sha256'],
  ['sha256WithRSAEncryption', 'sha256'],
  ['sha384WithRSAEncryption', 'sha384'],
  ['sha512WithRSAEncryption', 'sha512'],
  ['ecdsa-with-SHA1', 'sha256'],
  ['ecdsa-with-SHA256', 'sha256'],
  ['ecdsa-with-SHA384', 'sha384'],
  ['ecdsa-with-SHA512', 'sha512'],
]);

/** By certificate: a server has the same one for all its connections. */
const endPoints = new WeakMap<Buffer, Buffer | undefined>();

/** The hash of a server's certificate; undefined where the RFC leaves it undefined.
 *  @spec RFC 5929 §4.1 */
export function serverEndPoint(certificateDer: Buffer): Buffer | undefined {
  if (!endPoints.has(certificateDer)) endPoints.set(certificateDer, hashOf(certificateDer));
  return endPoints.get(certificateDer);
}

function hashOf(certificateDer: Buffer): Buffer | undefined {
  const name = hashBySignature.get(new X509Certificate(certificateDer).signatureAlgorithm);
  const found = name ?? pssHashOf(certificateDer)?.replace('sha1', 'sha256');
  return found === undefined ? undefined : hash(found, certificateDer, 'buffer');
}
