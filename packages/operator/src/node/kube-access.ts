/** What proves who we are: a token, a certificate with its key (PEM), or nothing. */
export interface Credentials {
  readonly token?: string | undefined
  readonly cert?: string | undefined
  readonly key?: string | undefined
}

export interface CredentialSource {
  /** Asked before each request. */
  current(): Promise<Credentials>
  /** The server has refused them: the next are to be fetched anew. */
  forget?(): void
}

/** How an API server is reached. */
export interface KubeAccess {
  /** With https, and a path where a gateway stands before the server. */
  readonly server: URL
  /** PEM; undefined: the system's authorities. */
  readonly trusted?: string | undefined
  /** The name in the server's certificate, where it is not the host. */
  readonly serverName?: string | undefined
  readonly skipsVerification?: boolean | undefined
  /** With http, https or socks5; undefined for direct connections. */
  readonly proxy?: URL | undefined
  readonly credentials: CredentialSource
  /** Of the service account, or of the kubeconfig's context. */
  readonly namespace: string
  readonly isInPod: boolean
}
