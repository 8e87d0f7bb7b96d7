export {
  assumeRole,
  type CredentialsSource,
  type Environment,
  findAccessKeys,
  findCredentials,
  findWebIdentity,
} from './credentials.ts'
export * from './core.ts'
export { type S3Options, S3Store } from './s3-store.ts'
export { type AccessKeys, signPost } from './signature.ts'
