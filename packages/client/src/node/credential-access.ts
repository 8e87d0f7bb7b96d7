import { fetchHttps, readSmallFile, sendHttp } from '@samsa/base/node'
import type { CredentialAccess } from '../properties/client-options.ts'

/** A Connect worker has clients for each task. They share their AWS credentials, so that each does not call STS. */
const identities = new Map<string, ReturnType<NonNullable<CredentialAccess['openAwsIdentity']>>>()

/** Reads key stores and token files from the real disk, and OAuth tokens and AWS credentials from the real network. */
export const nodeCredentialAccess: CredentialAccess = {
  readFile: readSmallFile,
  oauth: { fetchHttp: sendHttp, fetchHttps, readFile: readSmallFile },
  openAwsIdentity(options) {
    const key = JSON.stringify([options, process.env])
    const identity =
      identities.get(key) ??
      import('@samsa/object-store/aws-identity').then(({ openAwsIdentity }) =>
        openAwsIdentity(options, process.env),
      )
    identities.set(key, identity)
    return identity
  },
}
