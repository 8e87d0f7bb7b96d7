export {
  type CertificateOptions,
  createAuthority,
  issueAuthority,
  issueCertificate,
  type IssuingOptions,
  renewAuthority,
  type Validity,
} from './certificates.ts'
export type { Subject } from './names.ts'
