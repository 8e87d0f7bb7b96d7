/** AWS credentials for a Kafka client that logs in to Amazon MSK with IAM. */
import type { Environment } from '@samsa/base/node'
import { rejectCredentials } from '../http/credentials.ts'
import type { Role } from '../libraries/messages.ts'
import { findCredentials, findProfile } from './credentials.ts'
import { findRegion } from './shared-config.ts'
import { type AccessKeys, presignUrl, type PresignScope } from './signature.ts'
import { assumeRole, type CredentialsSource } from './sts.ts'

/** Without a profile or a role, the default chain applies. */
export interface IdentityOptions {
  readonly profile?: string | undefined
  readonly role?: (Role & { readonly caller?: AccessKeys | undefined }) | undefined
  readonly stsRegion?: string | undefined
}

export interface Identity {
  /** The region that the variables or the profile name. */
  readonly region: string | undefined
  /** Signs a URL with current credentials, at the time when it has them. Rejects with `ObjectStoreError`. */
  presign(url: string, scope: Omit<PresignScope, 'timeMs'>): Promise<string>
}

const ADVICE =
  'No AWS credentials. Set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, name a profile in AWS_PROFILE, or attach a role.'

/** Contacts nothing. */
export function openAwsIdentity(options: IdentityOptions, variables: Environment): Identity {
  const { profile, role, stsRegion } = options
  const env = { ...variables, ...(profile && { AWS_PROFILE: profile }) }
  const forSts = { ...env, ...(stsRegion && { AWS_REGION: stsRegion }) }
  const find = (region: string): CredentialsSource => {
    if (profile !== undefined)
      return (
        findProfile(forSts, region) ??
        rejectCredentials(`The AWS profile ${profile} has no credentials.`)
      )
    const keys = role?.caller
    const own = keys
      ? () => Promise.resolve(keys)
      : (findCredentials(forSts, region) ?? rejectCredentials(ADVICE))
    return role === undefined ? own : assumeRole(own, role, forSts, region)
  }
  const byRegion = new Map<string, CredentialsSource>()
  return {
    region: findRegion(env)?.trim(),
    async presign(url, scope) {
      const supply = byRegion.get(scope.region) ?? find(scope.region)
      byRegion.set(scope.region, supply)
      return presignUrl(url, await supply(), { ...scope, timeMs: Date.now() })
    },
  }
}
