export { askNodeFacts } from './connection/ask-node-facts.ts'
export {
  ClientConnection,
  type ClientConnectionOptions,
  type InPlaceOptions,
} from './connection/client-connection.ts'
export { Traffic } from './connection/traffic.ts'
export { ClientError, type ClientFailure } from './errors.ts'
