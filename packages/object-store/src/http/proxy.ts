export type { Environment } from '@samsa/base/node'
