export { type CredentialsSource, findCredentials } from './credentials.ts'
export * from './object-store.ts'
export { type S3Options, S3Store } from './s3-store.ts'
