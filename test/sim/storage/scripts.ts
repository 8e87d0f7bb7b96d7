import type { CrashScript } from './crash-points.ts'
import type { Hand } from './hand.ts'

/** Runs `step` `count` times, sequentially. */
async function times(count: number, step: (index: number) => Promise<void>): Promise<void> {
  for (let index = 0; index < count; index += 1) await step(index)
}

/** Limits that send all reads and writes to the disk's thread pool. By default small ones run synchronously. */
const onThePool = { writeNowBytesMax: 0, readNowBytesMax: 0, tailCacheBytesMax: 0 }

/** Runs random operations, so each seed gives a different script. */
async function anything(hand: Hand, steps: number): Promise<void> {
  const topics = ['t', 'u']
  const acts: readonly ((name: string) => Promise<void>)[] = [
    (name) => hand.append(name),
    (name) => hand.append(name, { producer: 0, count: 3, valueBytes: 20 }),
    (name) => hand.burst(name, 3, { producer: 2 }),
    (name) => hand.burst(name, 2, { count: 2, valueBytes: 150 }),
    (name) => hand.append(name, { producer: 5, isTransactional: true }),
    (name) => hand.end(name, 5, hand.random.chance(0.5) ? 'abort' : 'commit'),
    (name) => hand.flush(name),
    (name) => hand.roll(name),
    (name) => hand.truncate(name, 1 + hand.random.integer(5)),
    (name) => hand.deleteRecords(name, 1 + hand.random.integer(5)),
    () => hand.retain({ retentionBytes: hand.random.integer(3000) }),
    (name) => hand.move(name),
    () => hand.checkpoint(),
    () => hand.pause(hand.random.integer(100)),
  ]
  await times(steps, async () => {
    const act = acts[hand.random.integer(acts.length)]!
    await act(topics[hand.random.integer(topics.length)]!)
    if (hand.random.chance(0.04)) await hand.restart('as after a crash')
    if (hand.random.chance(0.04)) await hand.restart('cleanly')
    if (hand.random.chance(0.03)) await hand.giveUp('t', 'deleted')
  })
}

/**
 * Runs random operations on a compacted topic. It never truncates, because truncation cannot restore records that
 * were compacted away.
 */
async function anythingCompacted(hand: Hand, steps: number): Promise<void> {
  const name = 'compacted'
  const key = (): number => hand.random.integer(6)
  const acts: readonly (() => Promise<void>)[] = [
    () => hand.append(name, { key: key() }),
    () => hand.append(name, { key: key(), count: 3, producer: 2 }),
    () => hand.burst(name, 4, { key: key(), valueBytes: 100 }),
    () => hand.append(name, { key: key(), isTombstone: true }),
    () => hand.append(name, { key: key(), producer: 5, isTransactional: true }),
    () => hand.end(name, 5, hand.random.chance(0.5) ? 'abort' : 'commit'),
    () => hand.flush(name),
    () => hand.roll(name),
    () => hand.clean(),
    () => hand.clean(),
    () => hand.move(name),
    () => hand.deleteRecords(name, 1 + hand.random.integer(30)),
    () => hand.checkpoint(),
    () => hand.pause(hand.random.integer(100)),
  ]
  await times(steps, async () => {
    await acts[hand.random.integer(acts.length)]!()
    if (hand.random.chance(0.04)) await hand.restart('as after a crash')
    if (hand.random.chance(0.04)) await hand.restart('cleanly')
  })
}

/**
 * The crash scripts. Each must cause at least a hundred disk operations. packages/log/README.md explains how to
 * write one.
 */
export const crashScripts: readonly CrashScript[] = [
  {
    name: 'append-and-roll',
    run: (hand) =>
      times(40, async (index) => {
        await hand.append('t', { count: 1 + (index % 3) })
        if (index % 13 === 12) await hand.flush('t')
      }),
  },
  {
    name: 'append-on-the-pool',
    limits: onThePool,
    run: (hand) =>
      times(30, async (index) => {
        await hand.burst('t', 1 + (index % 4), { valueBytes: 30 + index * 10 })
      }),
  },
  {
    name: 'many-producers',
    run: async (hand) => {
      await times(36, async (index) => {
        await hand.append('t', { producer: 1 + (index % 5) })
        if (index % 9 === 8) await hand.flush('t')
      })
      await hand.restart('cleanly')
      await times(6, (index) => hand.append('t', { producer: 1 + index }))
    },
  },
  {
    name: 'transactions',
    run: (hand) =>
      times(14, async (index) => {
        const producer = 1 + (index % 3)
        await hand.append('t', { producer, isTransactional: true })
        await hand.append('t', { producer: 1 + ((index + 1) % 3), isTransactional: true })
        if (index % 4 === 3) await hand.flush('t')
        await hand.end('t', producer, index % 2 === 0 ? 'abort' : 'commit')
      }),
  },
  {
    name: 'transaction-over-segments',
    run: async (hand) => {
      await hand.append('t', { producer: 9, isTransactional: true })
      await times(24, async (index) => {
        await hand.append('t')
        if (index % 8 === 7) await hand.flush('t')
      })
      await hand.end('t', 9, 'abort')
      await hand.flush('t')
      await hand.restart('as after a crash')
      await hand.append('t', { producer: 9, isTransactional: true })
      await hand.roll('t')
      await hand.end('t', 9, 'commit')
    },
  },
  {
    name: 'retention-by-size',
    run: async (hand) => {
      await times(5, async () => {
        await times(12, () => hand.append('t'))
        await hand.retain({ retentionBytes: 2000 })
      })
      await hand.pause(100)
    },
  },
  {
    name: 'retention-by-time',
    run: async (hand) => {
      await times(4, async () => {
        await times(10, () => hand.append('t'))
        await hand.pause(300)
        await hand.append('t')
        await hand.retain({ retentionMs: 200 })
      })
      await hand.pause(2000)
      await hand.retain({ retentionMs: 200 })
      await hand.append('t')
    },
  },
  {
    name: 'retention-behind-a-follower',
    run: async (hand) => {
      await times(8, () => hand.append('t'))
      hand.hold('t')
      await times(3, async () => {
        await times(10, () => hand.append('t'))
        await hand.retain({ retentionBytes: 700 })
      })
      hand.letGo('t')
      await hand.retain({ retentionBytes: 500 })
      await hand.pause(100)
    },
  },
  {
    name: 'truncation',
    run: async (hand) => {
      await times(5, async (index) => {
        await times(9, () => hand.append('t', { producer: 1 + (index % 2) }))
        if (index % 2 === 0) await hand.flush('t')
        await hand.truncate('t', 1 + index * 2)
      })
      await hand.truncate('t', 20)
      await hand.checkpoint()
    },
  },
  {
    name: 'truncation-of-transactions',
    run: (hand) =>
      times(5, async (index) => {
        await times(5, () => hand.append('t', { producer: 3, isTransactional: true }))
        await hand.end('t', 3, 'abort')
        await times(4, () => hand.append('t'))
        await hand.flush('t')
        await hand.truncate('t', 3 + index)
      }),
  },
  {
    name: 'delete-records',
    run: async (hand) => {
      await times(5, async (index) => {
        await times(9, () => hand.append('t'))
        await hand.deleteRecords('t', 2 + index)
      })
      await hand.retain({})
      await hand.pause(100)
      await hand.restart('as after a crash')
      await hand.append('t')
    },
  },
  {
    name: 'checkpoints',
    run: (hand) =>
      times(7, async () => {
        await times(5, () => hand.append('t'))
        await hand.checkpoint()
        await hand.flush('t')
        await hand.checkpoint()
      }),
  },
  {
    name: 'clean-stops',
    run: (hand) =>
      times(4, async () => {
        await times(7, () => hand.append('t'))
        await hand.restart('cleanly')
      }),
  },
  {
    name: 'starts-after-crashes',
    run: (hand) =>
      times(4, async () => {
        await times(9, () => hand.append('t'))
        await hand.restart('as after a crash')
      }),
  },
  {
    name: 'crashes-before-the-first-flush',
    run: (hand) =>
      times(3, async (index) => {
        await hand.append(`t${index}`)
        await hand.restart('as after a crash')
        await hand.append(`t${index}`)
        await hand.flush(`t${index}`)
      }),
  },
  {
    name: 'topics-made-again',
    run: async (hand) => {
      await times(4, async () => {
        await times(8, () => hand.append('t'))
        await hand.checkpoint()
        await hand.giveUp('t', 'deleted')
      })
      await hand.append('t')
      await hand.pause(100)
    },
  },
  {
    name: 'topics-moved-aside',
    run: async (hand) => {
      await times(4, async () => {
        await times(8, () => hand.append('t'))
        await hand.flush('t')
        await hand.giveUp('t', 'moved aside')
      })
      await hand.append('t')
      await hand.restart('cleanly')
    },
  },
  {
    name: 'leader-epochs',
    run: (hand) =>
      times(8, async (index) => {
        await times(4, () => hand.append('t'))
        await hand.flush('t')
        hand.elect('t')
        if (index % 3 === 2) await hand.truncate('t', 3)
      }),
  },
  {
    name: 'many-topics',
    run: async (hand) => {
      const names = ['t', 'u', 'v', 'w']
      await times(9, async (index) => {
        await Promise.all(names.map((name) => hand.append(name, { count: 1 + (index % 2) })))
        if (index % 4 === 3) await hand.checkpoint()
      })
      await hand.askForRoom()
      await hand.restart('as after a crash')
    },
  },
  {
    name: 'begins-again',
    run: (hand) =>
      times(4, async (index) => {
        await times(8, () => hand.append('t'))
        if (index % 2 === 0) await hand.flush('t')
        await hand.beginAgain('t', 5)
        await hand.append('t')
      }),
  },
  {
    name: 'reads-of-deleted-files',
    limits: { spanBytesMin: 1, tailCacheBytesMax: 0 },
    run: async (hand) => {
      await times(4, async () => {
        await times(10, () => hand.append('t'))
        await Promise.all([hand.read('t'), hand.retain({ retentionBytes: 1500 })])
      })
      await hand.pause(100)
    },
  },
  {
    name: 'compressed-batches',
    run: (hand) =>
      times(28, async (index) => {
        await hand.append('t', { codec: 1 + (index % 4), count: 4 })
        if (index % 10 === 9) await hand.flush('t')
      }),
  },
  {
    name: 'flush-by-itself',
    run: async (hand) => {
      await hand.append('t')
      hand.configure('t', { flushMs: 10 })
      await times(24, async () => {
        await hand.append('t')
        await hand.pause(6)
      })
    },
  },
  {
    name: 'moves-between-directories',
    run: async (hand) => {
      await times(3, async () => {
        await times(6, () => hand.append('t'))
        await hand.append('t', { producer: 2, isTransactional: true })
        await hand.move('t')
        await times(4, () => hand.append('t'))
        await hand.end('t', 2, 'abort')
        await hand.pause(60)
      })
      await hand.append('t')
    },
  },
  {
    name: 'moves-with-changes',
    run: async (hand) => {
      await times(12, () => hand.append('t'))
      await hand.move('t')
      await hand.truncate('t', 2)
      await hand.append('t')
      await hand.pause(60)
      await hand.move('t')
      await hand.deleteRecords('t', 3)
      await hand.restart('as after a crash')
      await hand.append('t')
      await hand.pause(60)
      await hand.move('t')
      await hand.giveUp('t', 'deleted')
      await hand.append('t')
      await hand.pause(100)
    },
  },
  {
    name: 'compaction',
    run: async (hand) => {
      await times(3, async (round) => {
        await times(14, (index) =>
          hand.append('compacted', {
            key: (index * 7) % 5,
            count: 2,
            producer: 1 + (index % 2),
            isTombstone: index % 6 === 5,
          }),
        )
        if (round > 0) await hand.flush('compacted')
        await hand.clean()
        await hand.checkpoint()
      })
      await hand.pause(100)
      await hand.restart('as after a crash')
      await hand.append('compacted', { key: 1 })
    },
  },
  {
    name: 'compaction-of-transactions',
    run: async (hand) => {
      await times(3, async () => {
        await times(5, async (index) => {
          await hand.append('compacted', { key: index % 3, producer: 3, isTransactional: true })
          await hand.append('compacted', { key: index % 4 })
          await hand.end('compacted', 3, index % 2 === 0 ? 'abort' : 'commit')
        })
        await hand.append('compacted', { key: 1, producer: 4, isTransactional: true })
        await hand.roll('compacted')
        await hand.clean()
        await hand.end('compacted', 4, 'abort')
      })
      await hand.restart('cleanly')
      await hand.clean()
    },
  },
  { name: 'anything', run: (hand) => anything(hand, 40) },
  { name: 'anything-compacted', run: (hand) => anythingCompacted(hand, 60) },
  { name: 'anything-on-the-pool', limits: onThePool, run: (hand) => anything(hand, 40) },
]
