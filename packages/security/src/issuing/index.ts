export {
  type CertificateOptions,
  createCa,
  createKey,
  issueIntermediateCa,
  issueCertificate,
  renewCa,
  type Validity,
} from './certificates.ts'
export type { Subject } from './names.ts'
export { buildKeystore, buildTruststore } from './write-pkcs12.ts'
