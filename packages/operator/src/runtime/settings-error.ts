import { BrokerError } from '@samsa/base'

/** The operator cannot start with a variable, an option or a kubeconfig as it is. */
export class SettingsError extends BrokerError {
  override readonly name = 'SettingsError'
  readonly code = 'OPERATOR_SETTINGS'
}
