import type { HttpProxy } from '@samsa/base/node'

/** Credentials for the API server: a token, a PEM certificate and key, or none. */
export interface Credentials {
  readonly token?: string | undefined
  readonly cert?: string | undefined
  readonly key?: string | undefined
}

export interface CredentialSource {
  /** Returns the current credentials. Called before each request. */
  current(): Promise<Credentials>
  /** Discards cached credentials after the server has rejected them. */
  forget?(): void
}

/** Connection settings for a Kubernetes API server. */
export interface KubeAccess {
  /** The server's https URL, with a path if it is accessed through a gateway. */
  readonly server: URL
  /** Trusted CA certificates as PEM; undefined for the system's CAs. */
  readonly trusted?: string | undefined
  /** The name to verify in the server's certificate, if it differs from the host. */
  readonly serverName?: string | undefined
  readonly skipsVerification?: boolean | undefined
  /** An http, https or socks5 proxy; undefined for direct connections. */
  readonly proxy?: HttpProxy | undefined
  readonly credentials: CredentialSource
  /** The default namespace, from the service account or the kubeconfig context. */
  readonly namespace: string
  readonly isInPod: boolean
}
