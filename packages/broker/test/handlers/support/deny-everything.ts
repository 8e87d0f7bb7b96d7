import type { Authorizer } from '@samsa/network'

/** Tests spread this and override `allows`, whose results may change at any time. */
export const denyEverything: Authorizer = {
  isEnabled: true,
  isReady: true,
  rightsOf: () => ({}),
  allows: () => false,
  allowsAny: () => false,
}
