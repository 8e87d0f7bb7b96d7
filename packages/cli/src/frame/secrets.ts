const SECRET_WORDS = /password|passphrase|secret|jaas|keystore\.key|^--(user|add-scram)\b/i

/** Whether an error must not repeat the arguments: with wrong quoting, any of them can be part of the secret. */
export function mayContainSecret(argv: readonly string[]): boolean {
  return argv.some((argument) => SECRET_WORDS.test(argument))
}
