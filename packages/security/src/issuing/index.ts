export {
  type CertificateOptions,
  createAuthority,
  createKey,
  issueAuthority,
  issueCertificate,
  type IssuingOptions,
  renewAuthority,
  type Validity,
} from './certificates.ts'
export type { Subject } from './names.ts'
export { keystoreOf, truststoreOf } from './write-pkcs12.ts'
