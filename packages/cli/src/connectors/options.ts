/** The options and arguments that the `samsa connector` commands share. */
import { brokerOptions, type ConnectionArgs } from '../connection/broker-options.ts'
import { flag, type Option, text, type Word, words } from '../frame/option.ts'

export interface ConnectArgs extends ConnectionArgs {
  readonly connect: string | undefined
}

export const connectOptions: { readonly [Name in keyof ConnectArgs]: Option<ConnectArgs[Name]> } = {
  connect: text({
    value: 'URL',
    about:
      'a Kafka Connect worker; --command-config may set connect.basic.auth.user.info and connect.ssl.*',
    environment: ['SAMSA_CONNECT_URL'],
    without: "connect.url from --command-config, or the cluster's own worker",
    section: 'Connection',
    elsewhere: ['url', 'connect-url', 'cluster'],
  }),
  ...brokerOptions,
}

export const connectorWords: Word<readonly string[]> = words('NAME', 'the connectors')

export const waitOption: { readonly 'no-wait': Option<boolean> } = {
  'no-wait': flag({
    about: 'return when Connect has accepted the request, before it takes effect',
  }),
}
