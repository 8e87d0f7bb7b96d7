import type { Address } from '@samsa/base'
import type { ConnectionInfo, Principal } from '@samsa/network'

const NOWHERE: Address = { host: '', port: 0 }

/** Where requests come from that no connection of their own has brought. */
export class InnerConnection implements ConnectionInfo {
  readonly id = -1
  readonly listenerName: string
  readonly local: Address
  readonly remote: Address
  readonly principal: Principal
  softwareName: string
  softwareVersion: string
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
    this.softwareName = 'unknown'
    this.softwareVersion = 'unknown'
  }

  /** Whoever waits behind it is told by an answer in any case. */
  onClose(): () => void {
    return () => undefined
  }
}
