import { BrokerError } from '@samsa/base'

/** The operator cannot start because of an invalid environment variable, option or kubeconfig. */
export class SettingsError extends BrokerError {
  override readonly name = 'SettingsError'
  readonly code = 'OPERATOR_SETTINGS'
}
