type Environment = Readonly<Record<string, string | undefined>>

/** The variables whose options reach the JVM of Kafka's scripts. A later one overrides an earlier one. */
const OPTION_VARIABLES = [
  'JAVA_TOOL_OPTIONS',
  'JDK_JAVA_OPTIONS',
  'KAFKA_HEAP_OPTS',
  'KAFKA_JVM_PERFORMANCE_OPTS',
  'KAFKA_JMX_OPTS',
  'KAFKA_LOG4J_OPTS',
  'KAFKA_OPTS',
  'EXTRA_ARGS',
  '_JAVA_OPTIONS',
] as const

export interface JavaProperty {
  /** The environment variable that sets it. */
  readonly variable: string
  readonly value: string
}

/** The Java system properties (`-Dname=value`) that the environment sets, with `${other.property}` replaced. */
export function javaSystemProperties(environment: Environment): ReadonlyMap<string, JavaProperty> {
  const found = new Map<string, JavaProperty>()
  for (const variable of OPTION_VARIABLES) {
    for (const [word] of (environment[variable] ?? '').matchAll(/(?:"[^"]*"|'[^']*'|\S)+/g)) {
      const option = word.replaceAll(/"([^"]*)"|'([^']*)'/g, '$1$2')
      // A second `=` makes Java skip the files of its own security settings.
      const [, name, value] = /^-D([^=]+)==?(.+)$/s.exec(option) ?? []
      if (name !== undefined && value !== undefined) found.set(name, { variable, value })
    }
  }
  const builtIn = new Map([
    ['/', '/'],
    ['file.separator', '/'],
    ['user.dir', environment['PWD'] ?? '.'],
    ['user.home', environment['HOME']],
  ])
  const expand = (text: string): string =>
    text.replaceAll(
      /\$\{([^}]+)\}/g,
      (whole, name: string) => found.get(name)?.value ?? builtIn.get(name) ?? whole,
    )
  return new Map([...found].map(([name, each]) => [name, { ...each, value: expand(each.value) }]))
}
