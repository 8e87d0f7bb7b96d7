import type { Address } from '@samsa/base'
import type { ConnectionInfo, Principal } from '@samsa/network'

const NOWHERE: Address = { host: '', port: 0 }

/**
 * A placeholder connection for a request that did not arrive directly on a socket: one inside an Envelope, or one
 * from this node itself.
 */
export class InnerConnection implements ConnectionInfo {
  readonly id = -1
  readonly listenerName: string
  readonly local: Address
  readonly remote: Address
  readonly principal: Principal
  softwareName = 'unknown'
  softwareVersion = 'unknown'
  readonly isOpen = true

  constructor(
    listenerName: string,
    principal: Principal,
    local: Address = NOWHERE,
    remote: Address = NOWHERE,
  ) {
    this.listenerName = listenerName
    this.local = local
    this.remote = remote
    this.principal = principal
  }

  /**
   * Never calls the close callback, because this placeholder connection does not close and its requests always get
   * a response.
   */
  onClose(): () => void {
    return () => undefined
  }
}
