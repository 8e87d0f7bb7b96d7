type Environment = Readonly<Record<string, string | undefined>>

/** The environment variables that Kafka's scripts pass to the JVM. Later ones override earlier ones. */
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

/** Returns only the variables that `javaSystemProperties` reads. */
export function pickJavaVariables(environment: Environment): Environment {
  const names = [...OPTION_VARIABLES, 'PWD', 'HOME']
  return Object.fromEntries(names.map((name) => [name, environment[name]]))
}

export interface JavaProperty {
  /** The environment variable that sets this Java system property. */
  readonly variable: string
  readonly value: string
}

/** Returns the Java system properties (`-Dname=value`) set in the environment, with `${other.property}` expanded. */
export function javaSystemProperties(environment: Environment): ReadonlyMap<string, JavaProperty> {
  const found = new Map<string, JavaProperty>()
  for (const variable of OPTION_VARIABLES) {
    for (const [word] of (environment[variable] ?? '').matchAll(/(?:"[^"]*"|'[^']*'|\S)+/g)) {
      const option = word.replaceAll(/"([^"]*)"|'([^']*)'/g, '$1$2')
      // Also accept `-Dname==value`. Java uses that form for a JAAS file that replaces all other configured JAAS
      // files.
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
