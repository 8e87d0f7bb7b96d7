import { success } from '@samsa/base'
import { resourceType } from '@samsa/config'
import { startupWith } from '@samsa/config/test-support'
import { ErrorCode } from '@samsa/protocol'
import { expect, test } from 'vitest'
import { alterConfigs } from '../../src/controller/operations/alter-configs.ts'
import { ControllerBench } from '../support/controller-bench.ts'

/** Sets a broker config on the controller of node 1. Returns the error code and the stored value. */
function setting(bench: ControllerBench, broker: string, name: string, value: string) {
  const alteration = () => success(new Map([[name, value]]))
  const errorCode = bench.run(
    alterConfigs({
      resources: [{ resourceType: resourceType.broker, resourceName: broker, alteration }],
      validateOnly: false,
      startup: startupWith({ 'num.io.threads': '2' }),
      respond: ([outcome]) => outcome!.errorCode,
    }),
  )
  const kept = bench.image.configs.of(resourceType.broker, String(Number(broker))).get(name)
  return [errorCode, kept]
}

test('the controller stores another broker’s config under its normalized id', () => {
  const bench = new ControllerBench().addBrokers(3)
  expect(setting(bench, '2', 'log.retention.ms', '1000')).toEqual([ErrorCode.NONE, '1000'])
  expect(setting(bench, '03', 'log.retention.ms', '7')).toEqual([ErrorCode.NONE, '7'])
  expect(setting(bench, '4', 'log.retention.ms', '7')).toEqual([
    ErrorCode.INVALID_REQUEST,
    undefined,
  ])
})

test('values are checked against the static config only for the controller’s own node', () => {
  const bench = new ControllerBench().addBrokers(2)
  // The controller rejects 16 I/O threads for its own node, because that is more than double the current count. It
  // accepts 16 for another node, whose current count it does not know.
  expect(setting(bench, '1', 'num.io.threads', '16')).toEqual([
    ErrorCode.INVALID_REQUEST,
    undefined,
  ])
  expect(setting(bench, '2', 'num.io.threads', '16')).toEqual([ErrorCode.NONE, '16'])
  expect(setting(bench, '2', 'num.io.threads', 'many')).toEqual([ErrorCode.INVALID_REQUEST, '16'])
})
