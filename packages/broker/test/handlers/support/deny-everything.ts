import type { Authorizer } from '@samsa/network'

/** Tests spread it and give their own `allows`, whose answers may change at any time. */
export const denyEverything: Authorizer = {
  isEnabled: true,
  isReady: true,
  rightsOf: () => ({}),
  allows: () => false,
  allowsAny: () => false,
}
