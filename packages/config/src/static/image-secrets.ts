import { readSecretFile, type SecretSources, SecurityConfigError } from '@samsa/security'

const SECRETS_DIRECTORY = '/etc/kafka/secrets'

/**
 * Maps each environment variable of Apache Kafka's Docker image that names a secret file to the config key that it
 * sets.
 */
export const secretVariables: ReadonlyMap<string, string> = new Map([
  ['KAFKA_SSL_KEYSTORE_FILENAME', 'ssl.keystore.location'],
  ['KAFKA_SSL_KEYSTORE_CREDENTIALS', 'ssl.keystore.password'],
  ['KAFKA_SSL_KEY_CREDENTIALS', 'ssl.key.password'],
  ['KAFKA_SSL_TRUSTSTORE_FILENAME', 'ssl.truststore.location'],
  ['KAFKA_SSL_TRUSTSTORE_CREDENTIALS', 'ssl.truststore.password'],
])

/**
 * Resolves a Docker image variable such as `KAFKA_SSL_KEYSTORE_FILENAME` to the path of the file it names, or a
 * `…_CREDENTIALS` variable to the password in that file. Throws `SecurityConfigError`.
 */
export function imageSecret(variable: string, fileName: string, sources: SecretSources): string {
  const path = `${SECRETS_DIRECTORY}/${fileName}`
  if (variable.endsWith('_FILENAME')) return path
  try {
    return readSecretFile(sources, path, variable).trimEnd()
  } catch {
    // Omit the file name from the error message, because users often put the password itself there.
    throw new SecurityConfigError(
      variable,
      `it must name a readable file in ${SECRETS_DIRECTORY} that holds the password`,
    )
  }
}
