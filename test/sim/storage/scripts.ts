import type { CrashScript } from './crash-points.ts'
import type { LogDriver } from './log-driver.ts'

async function times(count: number, step: (index: number) => Promise<void>): Promise<void> {
  for (let index = 0; index < count; index += 1) await step(index)
}

/** Limits that send all reads and writes to the disk's thread pool. By default small ones run synchronously. */
const onThePool = { writeNowBytesMax: 0, readNowBytesMax: 0, tailCacheBytesMax: 0 }

/** A crash test script that runs random log operations, which differ by seed. */
async function randomOperations(driver: LogDriver, steps: number): Promise<void> {
  const topics = ['t', 'u']
  const acts: readonly ((name: string) => Promise<void>)[] = [
    (name) => driver.append(name),
    (name) => driver.append(name, { producer: 0, count: 3, valueBytes: 20 }),
    (name) => driver.burst(name, 3, { producer: 2 }),
    (name) => driver.burst(name, 2, { count: 2, valueBytes: 150 }),
    (name) => driver.append(name, { producer: 5, isTransactional: true }),
    (name) => driver.end(name, 5, driver.random.chance(0.5) ? 'abort' : 'commit'),
    (name) => driver.flush(name),
    (name) => driver.roll(name),
    (name) => driver.truncate(name, 1 + driver.random.integer(5)),
    (name) => driver.deleteRecords(name, 1 + driver.random.integer(5)),
    () => driver.retain({ retentionBytes: driver.random.integer(3000) }),
    (name) => driver.move(name),
    () => driver.checkpoint(),
    () => driver.pause(driver.random.integer(100)),
  ]
  await times(steps, async () => {
    const act = acts[driver.random.integer(acts.length)]!
    await act(topics[driver.random.integer(topics.length)]!)
    if (driver.random.chance(0.04)) await driver.restart('as after a crash')
    if (driver.random.chance(0.04)) await driver.restart('cleanly')
    if (driver.random.chance(0.03)) await driver.removeTopic('t', 'deleted')
  })
}

/**
 * Runs random operations on a compacted topic. It never truncates, because truncation cannot restore records that
 * were compacted away.
 */
async function randomCompactedOperations(driver: LogDriver, steps: number): Promise<void> {
  const name = 'compacted'
  const key = (): number => driver.random.integer(6)
  const acts: readonly (() => Promise<void>)[] = [
    () => driver.append(name, { key: key() }),
    () => driver.append(name, { key: key(), count: 3, producer: 2 }),
    () => driver.burst(name, 4, { key: key(), valueBytes: 100 }),
    () => driver.append(name, { key: key(), isTombstone: true }),
    () => driver.append(name, { key: key(), producer: 5, isTransactional: true }),
    () => driver.end(name, 5, driver.random.chance(0.5) ? 'abort' : 'commit'),
    () => driver.flush(name),
    () => driver.roll(name),
    () => driver.clean(),
    () => driver.clean(),
    () => driver.move(name),
    () => driver.deleteRecords(name, 1 + driver.random.integer(30)),
    () => driver.checkpoint(),
    () => driver.pause(driver.random.integer(100)),
  ]
  await times(steps, async () => {
    await acts[driver.random.integer(acts.length)]!()
    if (driver.random.chance(0.04)) await driver.restart('as after a crash')
    if (driver.random.chance(0.04)) await driver.restart('cleanly')
  })
}

/** Fills a few segments of the tiered topic, with leader changes and with transactions that span segments. */
async function fillTiered(driver: LogDriver, batches: number): Promise<void> {
  await times(batches, async (index) => {
    if (index % 5 === 4) driver.elect('tiered')
    await driver.append('tiered', { producer: 5, isTransactional: true, valueBytes: 150 })
    if (index % 4 === 3) await driver.end('tiered', 5, index % 8 === 3 ? 'abort' : 'commit')
    if (index % 6 === 0) await driver.append('tiered', { producer: 10 + index })
  })
}

async function offload(driver: LogDriver, localRetentionBytes: number): Promise<void> {
  await driver.copyToTier('tiered')
  await driver.retain({ localRetentionBytes })
}

/**
 * The sequences of log operations that the crash tests run. Each must cause at least a hundred disk operations.
 * packages/log/README.md explains how to write one.
 */
export const crashScripts: readonly CrashScript[] = [
  {
    name: 'append-and-roll',
    run: (driver) =>
      times(40, async (index) => {
        await driver.append('t', { count: 1 + (index % 3) })
        if (index % 13 === 12) await driver.flush('t')
      }),
  },
  {
    name: 'append-on-the-pool',
    limits: onThePool,
    run: (driver) =>
      times(30, async (index) => {
        await driver.burst('t', 1 + (index % 4), { valueBytes: 30 + index * 10 })
      }),
  },
  {
    name: 'many-producers',
    run: async (driver) => {
      await times(36, async (index) => {
        await driver.append('t', { producer: 1 + (index % 5) })
        if (index % 9 === 8) await driver.flush('t')
      })
      await driver.restart('cleanly')
      await times(6, (index) => driver.append('t', { producer: 1 + index }))
    },
  },
  {
    name: 'transactions',
    run: (driver) =>
      times(14, async (index) => {
        const producer = 1 + (index % 3)
        await driver.append('t', { producer, isTransactional: true })
        await driver.append('t', { producer: 1 + ((index + 1) % 3), isTransactional: true })
        if (index % 4 === 3) await driver.flush('t')
        await driver.end('t', producer, index % 2 === 0 ? 'abort' : 'commit')
      }),
  },
  {
    name: 'transaction-over-segments',
    run: async (driver) => {
      await driver.append('t', { producer: 9, isTransactional: true })
      await times(24, async (index) => {
        await driver.append('t')
        if (index % 8 === 7) await driver.flush('t')
      })
      await driver.end('t', 9, 'abort')
      await driver.flush('t')
      await driver.restart('as after a crash')
      await driver.append('t', { producer: 9, isTransactional: true })
      await driver.roll('t')
      await driver.end('t', 9, 'commit')
    },
  },
  {
    name: 'retention-by-size',
    run: async (driver) => {
      await times(5, async () => {
        await times(12, () => driver.append('t'))
        await driver.retain({ retentionBytes: 2000 })
      })
      await driver.pause(100)
    },
  },
  {
    name: 'retention-by-time',
    run: async (driver) => {
      await times(4, async () => {
        await times(10, () => driver.append('t'))
        await driver.pause(300)
        await driver.append('t')
        await driver.retain({ retentionMs: 200 })
      })
      await driver.pause(2000)
      await driver.retain({ retentionMs: 200 })
      await driver.append('t')
    },
  },
  {
    name: 'retention-behind-a-follower',
    run: async (driver) => {
      await times(8, () => driver.append('t'))
      driver.holdHighWatermark('t')
      await times(3, async () => {
        await times(10, () => driver.append('t'))
        await driver.retain({ retentionBytes: 700 })
      })
      driver.releaseHighWatermark('t')
      await driver.retain({ retentionBytes: 500 })
      await driver.pause(100)
    },
  },
  {
    name: 'truncation',
    run: async (driver) => {
      await times(5, async (index) => {
        await times(9, () => driver.append('t', { producer: 1 + (index % 2) }))
        if (index % 2 === 0) await driver.flush('t')
        await driver.truncate('t', 1 + index * 2)
      })
      await driver.truncate('t', 20)
      await driver.checkpoint()
    },
  },
  {
    name: 'truncation-of-transactions',
    run: (driver) =>
      times(5, async (index) => {
        await times(5, () => driver.append('t', { producer: 3, isTransactional: true }))
        await driver.end('t', 3, 'abort')
        await times(4, () => driver.append('t'))
        await driver.flush('t')
        await driver.truncate('t', 3 + index)
      }),
  },
  {
    name: 'delete-records',
    run: async (driver) => {
      await times(5, async (index) => {
        await times(9, () => driver.append('t'))
        await driver.deleteRecords('t', 2 + index)
      })
      await driver.retain({})
      await driver.pause(100)
      await driver.restart('as after a crash')
      await driver.append('t')
    },
  },
  {
    name: 'checkpoints',
    run: (driver) =>
      times(7, async () => {
        await times(5, () => driver.append('t'))
        await driver.checkpoint()
        await driver.flush('t')
        await driver.checkpoint()
      }),
  },
  {
    name: 'clean-stops',
    run: (driver) =>
      times(4, async () => {
        await times(7, () => driver.append('t'))
        await driver.restart('cleanly')
      }),
  },
  {
    name: 'starts-after-crashes',
    run: (driver) =>
      times(4, async () => {
        await times(9, () => driver.append('t'))
        await driver.restart('as after a crash')
      }),
  },
  {
    name: 'crashes-before-the-first-flush',
    run: (driver) =>
      times(3, async (index) => {
        await driver.append(`t${index}`)
        await driver.restart('as after a crash')
        await driver.append(`t${index}`)
        await driver.flush(`t${index}`)
      }),
  },
  {
    name: 'topics-made-again',
    run: async (driver) => {
      await times(4, async () => {
        await times(8, () => driver.append('t'))
        await driver.checkpoint()
        await driver.removeTopic('t', 'deleted')
      })
      await driver.append('t')
      await driver.pause(100)
    },
  },
  {
    name: 'topics-moved-aside',
    run: async (driver) => {
      await times(4, async () => {
        await times(8, () => driver.append('t'))
        await driver.flush('t')
        await driver.removeTopic('t', 'moved aside')
      })
      await driver.append('t')
      await driver.restart('cleanly')
    },
  },
  {
    name: 'leader-epochs',
    run: (driver) =>
      times(8, async (index) => {
        await times(4, () => driver.append('t'))
        await driver.flush('t')
        driver.elect('t')
        if (index % 3 === 2) await driver.truncate('t', 3)
      }),
  },
  {
    name: 'many-topics',
    run: async (driver) => {
      const names = ['t', 'u', 'v', 'w']
      await times(9, async (index) => {
        await Promise.all(names.map((name) => driver.append(name, { count: 1 + (index % 2) })))
        if (index % 4 === 3) await driver.checkpoint()
      })
      await driver.readVolumeSizes()
      await driver.restart('as after a crash')
    },
  },
  {
    name: 'begins-again',
    run: (driver) =>
      times(4, async (index) => {
        await times(8, () => driver.append('t'))
        if (index % 2 === 0) await driver.flush('t')
        await driver.truncateFully('t', 5)
        await driver.append('t')
      }),
  },
  {
    name: 'reads-of-deleted-files',
    limits: { spanBytesMin: 1, tailCacheBytesMax: 0 },
    run: async (driver) => {
      await times(4, async () => {
        await times(10, () => driver.append('t'))
        await Promise.all([driver.read('t'), driver.retain({ retentionBytes: 1500 })])
      })
      await driver.pause(100)
    },
  },
  {
    name: 'truncations-of-sent-batches',
    limits: { spanBytesMin: 1, tailCacheBytesMax: 0 },
    run: async (driver) => {
      for (const { name, batches, isForFollower } of [
        { name: 'emptied', batches: 2, isForFollower: false },
        { name: 'sealed', batches: 1, isForFollower: true },
        { name: 'copied', batches: 1, isForFollower: false },
      ]) {
        await times(2, () => driver.append(name, { count: 1, valueBytes: 20 }))
        await driver.flush(name)
        await driver.read(name, isForFollower)
        await driver.truncate(name, batches)
        await times(2, () => driver.append(name))
        await driver.flush(name)
      }
    },
  },
  {
    name: 'compressed-batches',
    run: (driver) =>
      times(28, async (index) => {
        await driver.append('t', { codec: 1 + (index % 4), count: 4 })
        if (index % 10 === 9) await driver.flush('t')
      }),
  },
  {
    name: 'flush-by-itself',
    run: async (driver) => {
      await driver.append('t')
      driver.configure('t', { flushMs: 10 })
      await times(24, async () => {
        await driver.append('t')
        await driver.pause(6)
      })
    },
  },
  {
    name: 'moves-between-directories',
    run: async (driver) => {
      await times(3, async () => {
        await times(6, () => driver.append('t'))
        await driver.append('t', { producer: 2, isTransactional: true })
        await driver.move('t')
        await times(4, () => driver.append('t'))
        await driver.end('t', 2, 'abort')
        await driver.pause(60)
      })
      await driver.append('t')
    },
  },
  {
    name: 'moves-with-changes',
    run: async (driver) => {
      await times(12, () => driver.append('t'))
      await driver.move('t')
      await driver.truncate('t', 2)
      await driver.append('t')
      await driver.pause(60)
      await driver.move('t')
      await driver.deleteRecords('t', 3)
      await driver.restart('as after a crash')
      await driver.append('t')
      await driver.pause(60)
      await driver.move('t')
      await driver.removeTopic('t', 'deleted')
      await driver.append('t')
      await driver.pause(100)
    },
  },
  {
    name: 'compaction',
    run: async (driver) => {
      await times(3, async (round) => {
        await times(14, (index) =>
          driver.append('compacted', {
            key: (index * 7) % 5,
            count: 2,
            producer: 1 + (index % 2),
            isTombstone: index % 6 === 5,
          }),
        )
        if (round > 0) await driver.flush('compacted')
        await driver.clean()
        await driver.checkpoint()
      })
      await driver.pause(100)
      await driver.restart('as after a crash')
      await driver.append('compacted', { key: 1 })
    },
  },
  {
    name: 'compaction-of-transactions',
    run: async (driver) => {
      await times(3, async () => {
        await times(5, async (index) => {
          await driver.append('compacted', { key: index % 3, producer: 3, isTransactional: true })
          await driver.append('compacted', { key: index % 4 })
          await driver.end('compacted', 3, index % 2 === 0 ? 'abort' : 'commit')
        })
        await driver.append('compacted', { key: 1, producer: 4, isTransactional: true })
        await driver.roll('compacted')
        await driver.clean()
        await driver.end('compacted', 4, 'abort')
      })
      await driver.restart('cleanly')
      await driver.clean()
    },
  },
  {
    name: 'local-retention',
    run: async (driver) => {
      await fillTiered(driver, 13)
      await offload(driver, 1000)
      await driver.deleteRecords('tiered', 17)
      await driver.restart('as after a crash')
      await fillTiered(driver, 4)
      await offload(driver, 0)
      await offload(driver, 0)
      await driver.restart('cleanly')
      await fillTiered(driver, 9)
      await driver.retain({ retentionBytes: 900 })
    },
  },
  {
    name: 'restart-from-tier',
    run: async (driver) => {
      await fillTiered(driver, 12)
      await driver.copyToTier('tiered')
      await driver.deleteRecords('tiered', 15)
      await driver.truncate('tiered', 9)
      await driver.restartFromTier('tiered')
      await fillTiered(driver, 8)
      await offload(driver, 1000)
      await driver.restartFromTier('tiered')
      await driver.truncate('tiered', 4)
    },
  },
  {
    name: 'move-of-a-tiered-log',
    run: async (driver) => {
      await fillTiered(driver, 13)
      await offload(driver, 1000)
      await driver.move('tiered')
      await fillTiered(driver, 4)
      await offload(driver, 1000)
      await driver.pause(200)
    },
  },
  { name: 'anything', run: (driver) => randomOperations(driver, 40) },
  { name: 'anything-compacted', run: (driver) => randomCompactedOperations(driver, 60) },
  {
    name: 'anything-on-the-pool',
    limits: onThePool,
    run: (driver) => randomOperations(driver, 40),
  },
]
