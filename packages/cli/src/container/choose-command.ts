/** The container's entry point bundles this file, so it must not import any code. */

const REGISTRY_VARIABLE = /^SCHEMA_REGISTRY_KAFKASTORE_(BOOTSTRAP_SERVERS|CONNECTION_URL)$/
const NODE_VARIABLE =
  /^KAFKA_(CFG_)?(NODE_ID|BROKER_ID|PROCESS_ROLES|(ADVERTISED_)?LISTENERS|ZOOKEEPER_CONNECT)$/

/**
 * Turns the image's default command into `container registry` if the variables were written for Confluent's registry
 * image. A container that also has a node's variables, as from a shared `env_file`, stays a node.
 */
export function chooseCommand(
  argv: readonly string[],
  environment: Readonly<Record<string, string | undefined>>,
): readonly string[] {
  const [first, second, ...options] = argv
  const has = (names: RegExp): boolean =>
    Object.keys(environment).some((name) => names.test(name) && environment[name])
  const isRegistry =
    first === 'container' && second === 'start' && has(REGISTRY_VARIABLE) && !has(NODE_VARIABLE)
  return isRegistry ? ['container', 'registry', ...options] : argv
}
