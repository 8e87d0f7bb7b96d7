import type { Plugin } from '@samsa/connect/api'

export const mirrorConnectors: readonly Plugin[] = []
