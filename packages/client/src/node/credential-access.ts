import { fetchHttps, readSmallFile, sendHttp } from '@samsa/base/node'
import type { CredentialAccess } from '../properties/client-options.ts'

const IDENTITIES_MAX = 100

/**
 * Reads key stores and token files from the real disk, and OAuth tokens and AWS credentials from the real network.
 * Clients with the same options share their AWS credentials, or each task of a connector would call STS.
 */
export function createCredentialAccess(): CredentialAccess {
  const identities = new Map<string, ReturnType<NonNullable<CredentialAccess['openAwsIdentity']>>>()
  return {
    readFile: readSmallFile,
    oauth: { fetchHttp: sendHttp, fetchHttps, readFile: readSmallFile },
    openAwsIdentity(options) {
      if (identities.size >= IDENTITIES_MAX) identities.clear()
      const key = JSON.stringify(options)
      const identity =
        identities.get(key) ??
        import('@samsa/object-store/aws-identity').then(({ openAwsIdentity }) =>
          openAwsIdentity(options, process.env),
        )
      identities.set(key, identity)
      return identity
    },
  }
}
