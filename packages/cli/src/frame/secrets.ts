const SECRET_WORDS =
  /password|passphrase|secret|jaas|(keystore|account)\.key|sas\.token|connection\.string|credentials\.json|^--(user|add-scram)\b/i

/** Whether errors must avoid quoting the arguments. With wrong shell quoting, any argument may be part of a secret. */
export function mayContainSecret(argv: readonly string[]): boolean {
  return argv.some((argument) => SECRET_WORDS.test(argument))
}
