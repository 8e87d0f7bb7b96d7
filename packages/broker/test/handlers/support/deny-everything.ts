import type { Authorizer } from '@samsa/network'

/**
 * An authorizer that denies everything. Tests copy it and override `allows`, whose results may then change at any
 * time.
 */
export const denyEverything: Authorizer = {
  isEnabled: true,
  isReady: true,
  hasLoginGroups: false,
  hasGroupDeny: () => false,
  rightsOf: () => ({}),
  allows: () => false,
  allowsAny: () => false,
}
