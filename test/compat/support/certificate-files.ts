import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { createCa, issueCertificate } from '@samsa/security/issuing'

/** The user that the client's certificate maps to. */
export const CERTIFIED_USER = 'certified'

export interface CertificateFiles {
  readonly authority: string
  /** The client's key and certificate. */
  readonly identity: string
  /**
   * Properties for both Samsa and Apache Kafka. SSL listeners require client certificates; SASL_SSL listeners do
   * not.
   */
  readonly serverProperties: readonly string[]
}

/** Creates a CA, a node certificate and a client certificate, as PEM files in `directory`. */
export async function writeCertificates(directory: string): Promise<CertificateFiles> {
  const nowMs = Date.now()
  const issuer = createCa({ subject: { CN: 'authority' }, nowMs })
  const authority = join(directory, 'authority.pem')
  await writeFile(authority, issuer.chain.join('\n'))
  const issue = async (name: string): Promise<string> => {
    const { key, chain } = issueCertificate(issuer, {
      subject: { CN: name },
      hosts: ['localhost', '127.0.0.1'],
      nowMs,
    })
    const file = join(directory, `${name}.pem`)
    await writeFile(file, [key, ...chain].join('\n'))
    return file
  }
  const serverProperties = [
    'ssl.keystore.type=PEM',
    `ssl.keystore.location=${await issue('node')}`,
    'ssl.truststore.type=PEM',
    `ssl.truststore.location=${authority}`,
    'ssl.client.auth=required',
    'ssl.principal.mapping.rules=RULE:^CN=(.*)$/$1/',
  ]
  return { authority, identity: await issue(CERTIFIED_USER), serverProperties }
}
