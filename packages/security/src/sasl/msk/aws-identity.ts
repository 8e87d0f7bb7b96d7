/** The door through which a login to Amazon MSK uses AWS credentials. */

/** Without a profile or a role, the default chain of credentials applies. */
export interface AwsIdentityOptions {
  readonly profile?: string | undefined
  readonly role?: AwsRole | undefined
  readonly stsRegion?: string | undefined
}

export interface AwsRole {
  readonly arn: string
  readonly sessionName: string
  readonly externalId: string | undefined
  /** The keys that assume the role. By default, those of the default chain do. */
  readonly caller:
    | {
        readonly accessKeyId: string
        readonly secretAccessKey: string
        readonly sessionToken: string | undefined
      }
    | undefined
}

export interface AwsIdentity {
  /** The region that the environment variables or the profile name. */
  readonly region: string | undefined
  /**
   * Signs the URL of a GET request with current credentials and Signature Version 4. An error has `isRetriable` if
   * the source of the credentials was unavailable.
   */
  presign(
    url: string,
    scope: { readonly region: string; readonly service: string; readonly lifetimeSeconds: number },
  ): Promise<string>
}
