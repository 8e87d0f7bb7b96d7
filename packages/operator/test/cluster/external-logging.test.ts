import { expect, test } from 'vitest'
import { configMapKind, podKind, serviceKind, typeOf } from '../../src/kube/kinds.ts'
import type { ConfigMap } from '../../src/kube/objects.ts'
import { resolveLogging } from '../../src/model/external-logging.ts'
import { nodeLogArguments } from '../../src/model/logging.ts'
import { componentObjectsOf, planOf } from '../support/resources.ts'
import { kafka, named, pool, Story } from './fixture.ts'

const logging = {
  type: 'external' as const,
  valueFrom: { configMapKeyRef: { name: 'logs', key: 'file' } },
}
const mapOf = (text: string, key = 'file'): ConfigMap => ({
  ...typeOf(configMapKind),
  metadata: named('logs'),
  data: { [key]: text },
})
const running = (name: string, level: string) => ({
  name,
  image: 'samsa',
  args: ['operator', '--log-level', level, '--other'],
})

function resolve(...configMaps: ConfigMap[]) {
  const { resource, warnings } = resolveLogging(kafka({ kafka: { logging } }), {
    configMaps,
    containers: [running('kafka', 'error')],
  })
  return { args: nodeLogArguments(resource.spec!.kafka.logging).join(' '), warnings }
}

test.for([
  [
    'kafka.root.logger.level=WARN\nlog4j.rootLogger=${kafka.root.logger.level}, CONSOLE',
    '--log-level warn',
  ],
  ['rootLogger.level=INFO', ''],
  ['kafka.root.logger.level="WARN"', '--log-level warn'],
  ['kafka.root.logger.level=WARN\nlog4j.rootCategory=DEBUG', '--log-level debug'],
  ['log4j.logger.kafka.log=TRACE, FILE\nlog4j.logger.kafka=, FILE', '--logger kafka.log=trace'],
  ['property.a = ${b}\nproperty.b = ERROR \nrootLogger.level = ${a}', '--log-level error'],
  ['rootLogger.level = ${env:LEVEL:-${sys:level:-WARN}}', '--log-level warn'],
  [
    'logger.c = DEBUG, STDOUT\nlogger.c.name = org.apache.kafka.controller',
    '--logger kafka.controller=debug',
  ],
])('the file %j gives %s', ([text, args]) => {
  expect(resolve(mapOf(text!))).toMatchObject({ args, warnings: [{ isNote: true }] })
})

test('the note names the loggers and variables that have no effect', () => {
  const text =
    'rootLogger.level=${env:LEVEL:-INFO}\nlogger.zk.name=org.apache.zookeeper\nlogger.zk.level=WARN'
  expect(resolve(mapOf(text)).warnings[0]?.message).toMatch(
    /no logger for org.apache.zookeeper; .* variables LEVEL\.$/,
  )
})

test.for<[string, ConfigMap[]]>([
  ['the ConfigMap logs was not found', []],
  ['has no key file', [mapOf('rootLogger=INFO', 'other')]],
  ['configures no logger', [mapOf('<Configuration/>')]],
  ['line 1', [mapOf('a=\\u1')]],
  ['gives rootLogger.level an invalid level', [mapOf('rootLogger.level=DEBGU')]],
  [
    'the limit is 1000',
    [mapOf(Array.from({ length: 1001 }, (_, at) => `logger.a${at}=INFO`).join('\n'))],
  ],
  [
    'xxx an invalid level',
    [mapOf(`logger.${'x'.repeat(500)}.name=kafka\nlogger.${'x'.repeat(500)}=LOUD`)],
  ],
  ['invalid level or variable', [mapOf('a=${a}${a}${a}\nrootLogger.level=${a}')]],
])('the levels are kept, with a warning that says "%s"', ([words, configMaps]) => {
  expect(resolve(...configMaps)).toEqual({
    args: '--log-level error',
    warnings: [{ reason: 'LoggingUnavailable', message: expect.stringContaining(words) }],
  })
})

test("a Kafka's other components get the file's level, or each keep their own", () => {
  const given = kafka({
    entityOperator: { topicOperator: { logging }, userOperator: { logging } },
    cruiseControl: { logging },
  })
  const containers = [
    running('topic-operator', 'warn'),
    running('user-operator', 'error'),
    running('cruise-control', 'trace'),
  ]
  const levelsWith = (...configMaps: ConfigMap[]): string[] => {
    const plan = planOf({ kafka: resolveLogging(given, { configMaps, containers }).resource })
    expect(plan.warnings).toEqual([])
    return JSON.stringify(componentObjectsOf(plan))
      .match(/(?<="--log-level",")\w+/g)!
      .sort()
  }
  expect(levelsWith(mapOf('rootLogger=DEBUG'))).toEqual(['debug', 'debug', 'debug'])
  expect(levelsWith()).toEqual(['error', 'trace', 'warn'])
})

test('only a changed level restarts a node, and a cluster is repaired without its ConfigMap', async () => {
  const story = new Story({ resyncMs: 20_000 })
  const pod = () => story.api.all(podKind)[0]!
  const write = async (text: string): Promise<void> => {
    await story.api.apply(configMapKind, mapOf(text))
    await story.pass(20_000)
  }
  await write('rootLogger.level=WARN')
  await story.apply(pool('dual'), kafka({ kafka: { logging } }))
  const first = pod().metadata.uid
  await write('log4j.rootLogger=WARN, CONSOLE')
  expect(pod().metadata.uid).toBe(first)
  await write('rootLogger.level=DEBUG')
  const second = pod().metadata.uid
  expect(second).not.toBe(first)

  await story.remove(configMapKind, 'logs')
  await story.remove(serviceKind, 'my-kafka-bootstrap')
  expect(story.status()?.conditions).toMatchObject([
    { type: 'Warning', reason: 'LoggingUnavailable' },
    { type: 'Ready' },
  ])
  expect(story.names(serviceKind)).toContain('my-kafka-bootstrap')
  expect(pod().metadata.uid).toBe(second)
  await story.remove(podKind, 'my-dual-0')
  expect(pod().spec.containers[0]!['args']).toEqual([
    'operator',
    'start-node',
    '--log-level',
    'debug',
  ])
})
