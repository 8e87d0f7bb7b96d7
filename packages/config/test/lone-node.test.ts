import { expect, test } from 'vitest'
import { fastRebalanceProperties, loneNodeProperties } from '../src/lone-node.ts'
import { loadStaticConfig } from '../src/static/load-static-config.ts'

test.for([
  ['max.size=10', 200, 0],
  ['heartbeat.interval.ms=50', 50, 0],
  ['heartbeat.interval.ms=6000', 6000, 0],
  ['min.heartbeat.interval.ms=1000', 1000, 0],
  ['min.heartbeat.interval.ms=10', 200, 0],
  ['min.assignment.interval.ms=500', 200, 500],
] as const)(
  'fast rebalances leave room for the override group.TYPE.%s',
  ([override, ...intervalsMs]) => {
    for (const type of ['consumer', 'share', 'streams']) {
      const overrides = [`group.${type}.${override}`]
      const propertiesText = `${loneNodeProperties({ logDir: '/data' })}\n${fastRebalanceProperties(overrides)}`
      const loaded = loadStaticConfig({ propertiesText, overrides })
      if (!loaded.ok) throw loaded.failure[0]!
      const keys = ['heartbeat', 'assignment'].map((name) => `group.${type}.${name}.interval.ms`)
      expect(keys.map((key) => loaded.value.parsed.get(key)?.number)).toEqual(intervalsMs)
    }
  },
)
