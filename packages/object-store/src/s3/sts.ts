import { isDeepStrictEqual } from 'node:util'
import type { Environment } from '@samsa/base/node'
import { cacheSession, readSecretFile, type Supplier } from '../http/credentials.ts'
import { type LibraryCall, useLibrary } from '../libraries/call-library.ts'
import type { Role } from '../libraries/messages.ts'
import { isStoreError } from '../object-store.ts'
import { sharedPathOf } from './shared-config.ts'
import type { AccessKeys } from './signature.ts'

export type CredentialsSource = Supplier<AccessKeys>

/** The SDK gets the paths of the shared files, so that it reads those from which its provider was chosen. */
export function useAwsSdk(env: Environment, advice?: string): LibraryCall<'aws'> {
  const paths = {
    AWS_CONFIG_FILE: sharedPathOf(env, 'config'),
    AWS_SHARED_CREDENTIALS_FILE: sharedPathOf(env, 'credentials'),
  }
  return useLibrary('aws', { ...env, ...paths }, advice)
}

/** Returns the region whose STS endpoint is used. `fallback` is that of the bucket or the cluster. */
export const stsRegionOf = (env: Environment, fallback: string): string =>
  env['AWS_REGION']?.trim() || fallback

/** Returns the temporary keys of an IAM role, which are requested from STS with the credentials of `supplyCaller`. */
export function assumeRole(
  supplyCaller: CredentialsSource,
  role: Role,
  env: Environment,
  region: string,
): CredentialsSource {
  const request = (caller: AccessKeys) =>
    useAwsSdk(env)({ kind: 'role', role, caller, region: stsRegionOf(env, region) })
  return cacheSession(async () => {
    const used = await supplyCaller()
    return request(used).catch(async (error: unknown) => {
      // The caller's keys may have been replaced since they were read.
      const renewed = isStoreError(error, 'STORE_REFUSED') ? await supplyCaller(used) : used
      if (isDeepStrictEqual(renewed, used)) throw error
      return request(renewed)
    })
  })
}

export function assumeRoleWithToken(
  path: string,
  role: Role,
  env: Environment,
  region: string,
): CredentialsSource {
  return cacheSession(async () => {
    // Kubernetes rotates the web identity token before it expires, so its file is read for each STS request.
    const token = await readSecretFile(path, 'AWS_WEB_IDENTITY_TOKEN_FILE or the profile')
    return useAwsSdk(env)({ kind: 'webIdentity', role, token, region: stsRegionOf(env, region) })
  })
}
