/** Applies `TlsPeerRules` to Node's sockets. */
import type { ConnectionOptions, DetailedPeerCertificate, TLSSocket } from 'node:tls'

import { ignoreStaleVerifyErrors, tlsHandleOf } from './node-tls-handle.ts'
import type { TlsSettings } from './tls.ts'

export interface CheckedClient {
  /** DER; undefined if the client has sent none. */
  readonly certificate: Uint8Array | undefined
  readonly error: Error | undefined
}

/** For a server whose handshake is done. Call it once: Node hands out the client's chain only once. */
export function checkClient(socket: TLSSocket, { peerRules }: TlsSettings): CheckedClient {
  const chain: Uint8Array[] = []
  for (let link = socket.getPeerX509Certificate(); link; link = link.issuerCertificate)
    chain.push(link.raw)
  const [certificate] = chain
  if (certificate === undefined) return { certificate, error: undefined }
  const error = tlsHandleOf(socket).verifyError() ?? undefined
  return { certificate, error: peerRules ? peerRules.checkChain(chain, error, Date.now()) : error }
}

/**
 * For a client that is connecting. It replaces the result that Node is about to read, so Node still closes a
 * rejected connection before anything is sent.
 */
export function applyServerRules(socket: TLSSocket, { peerRules }: TlsSettings): void {
  if (peerRules === undefined) return
  // Node replaces the handle for each address that it tries.
  if (socket.connecting)
    socket.prependOnceListener('connect', () => ignoreStaleVerifyErrors(socket))
  else if (!socket.destroyed) ignoreStaleVerifyErrors(socket)
  socket.prependOnceListener('secure', () => {
    if (socket.destroyed) return
    // A root is its own issuer.
    const links = new Set<DetailedPeerCertificate>()
    let link: DetailedPeerCertificate | undefined = socket.getPeerCertificate(true)
    for (; link?.raw !== undefined && !links.has(link); link = link.issuerCertificate)
      links.add(link)
    const chain = [...links].map(({ raw }) => raw)
    const handle = tlsHandleOf(socket)
    const error = peerRules.checkChain(chain, handle.verifyError() ?? undefined, Date.now())
    handle.verifyError = () => error
  })
}

/** For `checkServerIdentity`. */
export function hostNameCheckOf({
  checksHostName,
  peerRules,
}: TlsSettings): ConnectionOptions['checkServerIdentity'] {
  if (!checksHostName) return () => undefined
  return (host, certificate) => {
    const { raw, subject, subjectaltname } = certificate
    const isNamed = peerRules?.namesHost(raw, host)
    if (isNamed === undefined)
      return process.getBuiltinModule('node:tls').checkServerIdentity(host, certificate)
    if (isNamed) return undefined
    const names = subjectaltname ?? `CN=${String(subject?.CN ?? '')}`
    const code = 'ERR_TLS_CERT_ALTNAME_INVALID'
    return Object.assign(new Error(`${host} is not among its names: ${names}`), { code })
  }
}
